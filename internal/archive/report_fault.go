package archive

import (
	"context"
	"errors"
	"io/fs"
	"net"
	"net/url"
	"syscall"

	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/archive/store"
)

// ErrNoEtcd is the error for FaultNoEtcd.
var ErrNoEtcd = errors.New("etcd does not respond")

// FaultOf returns the cause of an error, or 0 if it is unknown.
func FaultOf(err error) report.Fault {
	failure, ofStore := errors.AsType[*store.Failure](err)
	switch {
	case errors.Is(err, ErrNoKey), errors.Is(err, ErrInvalidKey):
		return report.FaultKey
	case errors.Is(err, store.ErrNoIdentity):
		return report.FaultNoIdentity
	case errors.Is(err, store.ErrCredentials):
		return report.FaultRefused
	case errors.Is(err, store.ErrRefused):
		return report.FaultDenied
	case ofStore:
		return faultOfStore(failure)
	case errors.Is(err, ErrNoEtcd):
		return report.FaultNoEtcd
	case errors.Is(err, syscall.ENOSPC):
		return report.FaultNodeFull
	default:
		return 0
	}
}

func faultOfStore(err error) report.Fault {
	_, ofRequest := errors.AsType[*url.Error](err)
	_, ofNetwork := errors.AsType[*net.OpError](err)
	switch {
	case ofRequest, ofNetwork, errors.Is(err, context.DeadlineExceeded):
		return report.FaultUnreachable
	case errors.Is(err, syscall.ENOSPC), errors.Is(err, syscall.EDQUOT):
		return report.FaultVolumeFull
	case errors.Is(err, fs.ErrPermission), errors.Is(err, syscall.EROFS):
		return report.FaultNotWritable
	default:
		return 0
	}
}
