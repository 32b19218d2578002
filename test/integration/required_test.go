//go:build integration

package integration

// required is true with the build tag of "make test-all", which provides the servers and Helm.
const required = true
