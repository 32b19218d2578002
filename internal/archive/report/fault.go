package report

// Fault is the cause of an error, by which the operator chooses its advice. An archiver reports it, and a Job exits
// with it, so never change a value.
type Fault int

// Faults. Any other value means that the cause is unknown.
const (
	// FaultVolumeFull means that the destination volume has no space left.
	FaultVolumeFull Fault = 20
	// FaultNotWritable means that the destination volume is read-only, or belongs to another user.
	FaultNotWritable Fault = 21
	// FaultRefused means that the object storage rejects the credentials.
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
	// FaultDenied means that the object storage rejects a request, for example for a policy or a quota.
	FaultDenied Fault = 28
)

// Known reports whether the value is one of the faults.
func (f Fault) Known() bool { return f >= FaultVolumeFull && f <= FaultDenied }
