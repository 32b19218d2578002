package etcd

import (
	"context"
	"errors"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/etcd/metrics"
)

// Reason returns a stable description of why a call failed. The error itself may contain ports and other values that
// change every time, so it must not be written to a status.
func Reason(err error) string {
	switch code := status.Code(rootCause(err)); {
	case errors.Is(err, context.DeadlineExceeded), code == codes.DeadlineExceeded:
		return "request timed out"
	case errors.Is(err, ErrAnswerTooLarge):
		return ErrAnswerTooLarge.Error()
	case errors.Is(err, metrics.ErrTooLarge):
		return metrics.ErrTooLarge.Error()
	case code == codes.Unavailable:
		return "connection failed"
	case Forbidden(err):
		return "permission denied: etcd authentication is enabled"
	case code != codes.Unknown && code != codes.OK:
		return "request failed with " + code.String()
	default:
		return "request failed"
	}
}

// ConnectionRefused reports whether nothing listens on the member's port. gRPC keeps only the text of a dial's error.
func ConnectionRefused(err error) bool {
	return status.Code(rootCause(err)) == codes.Unavailable && strings.Contains(err.Error(), "connection refused")
}

func rootCause(err error) error {
	for next := errors.Unwrap(err); next != nil; next = errors.Unwrap(err) {
		err = next
	}
	return err
}
