// Package quantity decodes JSON that a namespace can write, and that may contain Kubernetes quantities. Those have
// arbitrary precision: a long one, or one with a large exponent, takes minutes and gigabytes to parse or print.
package quantity

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
)

const (
	// MaxLength is the longest number in a quantity. The largest meaningful one has 19 digits and 9 decimals.
	MaxLength = 1000
	// maxExponentDigits does not count leading zeros.
	maxExponentDigits = 3
)

// ErrTooLarge means that a quantity was not parsed because it exceeds the limits.
var ErrTooLarge = fmt.Errorf("a quantity has more than %d digits, or more than %d in its exponent", MaxLength,
	maxExponentDigits)

// Unmarshal is json.Unmarshal, but refuses quantities that exceed the limits. Other strings may look like those, such
// as the commit 1e23456. To tell them apart, it first decodes a copy in which letters replace all such numbers: a
// string accepts them, and a quantity does not.
func Unmarshal[T any](data []byte, into *T) error {
	masked := maskLargeNumbers(data)
	if masked == nil {
		return json.Unmarshal(data, into)
	}
	err := json.Unmarshal(masked, new(T))
	if errors.Is(err, resource.ErrFormatWrong) {
		return ErrTooLarge
	}
	if err != nil {
		return err
	}
	return json.Unmarshal(data, into)
}

// maskLargeNumbers returns a copy with letters in the place of the numbers that exceed the limits; nil if none does.
func maskLargeNumbers(data []byte) (masked []byte) {
	for start := 0; start < len(data); start++ {
		end := start
		for end < len(data) && isPartOfNumber(data[end]) {
			end++
		}
		if !followsLetter(data, start) && isTooLarge(data[start:end]) {
			if masked == nil {
				masked = bytes.Clone(data)
			}
			copy(masked[start:end], strings.Repeat("x", end-start))
		}
		start = end
	}
	return masked
}

// followsLetter keeps escapes such as \u1e234 intact. A quantity has no letter before its number.
func followsLetter(data []byte, at int) bool {
	if at == 0 {
		return false
	}
	before := data[at-1]
	return ('a' <= before && before <= 'z') || ('A' <= before && before <= 'Z')
}

func isPartOfNumber(b byte) bool {
	return ('0' <= b && b <= '9') || b == '.' || b == '+' || b == '-' || b == 'e' || b == 'E'
}

func isTooLarge(number []byte) bool {
	if len(number) <= maxExponentDigits {
		return false
	}
	e := bytes.IndexAny(number, "eE")
	return len(number) > MaxLength || (e >= 0 && len(bytes.TrimLeft(number[e+1:], "+-0")) > maxExponentDigits)
}
