package archive

import (
	"context"
	"errors"
	"io/fs"
	"net"
	"net/url"
	"syscall"

	"github.com/quorate/quorate/internal/archive/store"
)

// Fault is the cause of an error, by which the operator chooses its advice. An archiver reports it, and a Job exits
// with it, so never change a value.
type Fault int

// Faults. Any other value means that the cause is unknown.
const (
	// FaultVolumeFull means that the destination volume has no space left.
	FaultVolumeFull Fault = 20
	// FaultNotWritable means that the destination volume is read-only, or belongs to another user.
	FaultNotWritable Fault = 21
	// FaultRefused means that the object storage rejects the credentials or the name of the bucket.
	FaultRefused Fault = 22
	// FaultUnreachable means that no connection to the object storage can be established.
	FaultUnreachable Fault = 23
	// FaultNoEtcd means that no member responds.
	FaultNoEtcd Fault = 24
	// FaultNodeFull means that the working directory has no space left.
	FaultNodeFull Fault = 25
	// FaultKey means that an encryption key is missing or invalid.
	FaultKey Fault = 26
	// FaultNoIdentity means that the cloud provider gave the Pod no credentials.
	FaultNoIdentity Fault = 27
)

// Known reports whether the value is one of the faults.
func (f Fault) Known() bool { return f >= FaultVolumeFull && f <= FaultNoIdentity }

// ErrNoEtcd is the error for FaultNoEtcd.
var ErrNoEtcd = errors.New("etcd does not respond")

// FaultOf returns the cause of an error, or 0 if it is unknown.
func FaultOf(err error) Fault {
	failure, ofStore := errors.AsType[*store.Failure](err)
	switch {
	case errors.Is(err, ErrNoKey), errors.Is(err, ErrInvalidKey):
		return FaultKey
	case errors.Is(err, store.ErrNoIdentity):
		return FaultNoIdentity
	case errors.Is(err, store.ErrRefused):
		return FaultRefused
	case ofStore:
		return faultOfStore(failure)
	case errors.Is(err, ErrNoEtcd):
		return FaultNoEtcd
	case errors.Is(err, syscall.ENOSPC):
		return FaultNodeFull
	default:
		return 0
	}
}

func faultOfStore(err error) Fault {
	switch {
	case errors.As(err, new(*url.Error)), errors.As(err, new(*net.OpError)), errors.Is(err, context.DeadlineExceeded):
		return FaultUnreachable
	case errors.Is(err, syscall.ENOSPC), errors.Is(err, syscall.EDQUOT):
		return FaultVolumeFull
	case errors.Is(err, fs.ErrPermission), errors.Is(err, syscall.EROFS):
		return FaultNotWritable
	default:
		return 0
	}
}
