// Package resources is the parent of the packages that build Kubernetes objects and decode what those record. They are
// pure: they convert plain data to objects and back, without a client or a clock. Each imports only those above it:
//
//	metadata  names, URLs, labels, annotations and owners
//	records   the latch, and the records of recoveries and takeovers
//	certs     CAs, certificates and trust bundles
//	member    a member's Pod, PVC and etcd flags, and the validation of the spec
//	jobs      other Pods: backups, restores, recoveries and the relay for users
//	network   Services, the NetworkPolicy and the PodDisruptionBudget
//
// The tests here check what applies to all objects. Package spectest has the builders that all these tests share.
package resources
