// Package parts splits a long test run: into parts for several machines, and into groups by what a test needs.
package parts

import (
	"fmt"
	"hash/fnv"
	"strings"
)

// Part is one of the runs, counted from 1.
type Part struct{ Number, Of int }

// Parse reads a part, as in 2/3. Without a text it is the only one.
func Parse(text string) (Part, error) {
	if text == "" {
		return Part{1, 1}, nil
	}
	var p Part
	_, err := fmt.Sscanf(text, "%d/%d", &p.Number, &p.Of)
	if err != nil || p.Number < 1 || p.Number > p.Of || p.String() != text {
		return p, fmt.Errorf("%q is no part of a run: the second of three is 2/3", text)
	}
	return p, nil
}

func (p Part) String() string { return fmt.Sprintf("%d/%d", p.Number, p.Of) }

// Has reports whether the test is one of the part's. That depends on its name alone: a new test moves no other one.
func (p Part) Has(test string) bool {
	hash := fnv.New32a()
	_, _ = hash.Write([]byte(test)) // a hash takes everything
	return int(hash.Sum32()%uint32(p.Of)) == p.Number-1
}

// Pattern matches exactly these tests, for the flag -run of go test.
func Pattern(tests []string) string { return "^(" + strings.Join(tests, "|") + ")$" }
