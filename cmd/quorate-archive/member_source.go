package main

import (
	"errors"
	"flag"
	"io/fs"
	"path/filepath"

	"github.com/quorate/quorate/cmd/quorate-archive/internal/driver"
	"github.com/quorate/quorate/internal/etcd/source"
	"github.com/quorate/quorate/internal/etcd/takeover"
)

// sourceFlags defines the flags that make a running etcd the source of a restore.
func sourceFlags(flags *flag.FlagSet, job *takeover.Job) {
	flags.Func("source", "client URL of a running etcd, to copy instead of an archive; can be repeated",
		func(url string) error {
			job.Access.URLs = append(job.Access.URLs, url)
			return nil
		})
	flags.Func("source-secret", "directory with the keys of spec.adopt.clientSecret, one per file",
		func(dir string) (err error) {
			job.Access.Secret, err = readSourceSecret(dir)
			return err
		})
	flags.Func("take-over", "cluster ID of the source in hexadecimal, as approval to fence it (default: a trial copy)",
		hexID(&job.Copier.Consent))
	flags.StringVar(&job.DNSProbe, "resolve", "", "DNS name that a trial copy looks up, to test the cluster's DNS")
	flags.BoolVar(&job.Copier.Tried, "tried", false, "a trial copy of this source has passed")
	flags.BoolVar(&job.Copier.WithoutTLS, "without-tls", false, "refuse a source that has authentication enabled")
	flags.Int64Var(&job.Copier.Room, "volume-size", 0, "size of the member's volume in bytes")
	flags.StringVar(&job.Self.Pod, "pod", "", "NAMESPACE/NAME of this Pod; a source that stores it is refused")
	flags.StringVar(&job.Self.Owner, "owner-uid", "", "UID of the EtcdCluster that owns this Pod")
}

func readSourceSecret(dir string) (map[string][]byte, error) {
	secret := map[string][]byte{}
	for _, key := range []string{
		source.SecretUsername, source.SecretPassword, source.SecretCA, source.SecretCertificate, source.SecretKey,
	} {
		var err error
		if secret[key], err = driver.ReadFile(filepath.Join(dir, key)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
	}
	return secret, nil
}
