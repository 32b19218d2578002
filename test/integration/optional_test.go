//go:build !integration

package integration

// required is false for a plain "go test ./...", which must pass on a machine without the servers and Helm.
const required = false
