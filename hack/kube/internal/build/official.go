package build

import (
	"archive/tar"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/quorate/quorate/hack/kube/internal/download"
)

// officialKubernetes are the programs at the addresses that kubernetes.io names for kubectl.
func officialKubernetes(version string) []download.File {
	var files []download.File
	for _, program := range kubernetesPrograms() {
		address := "dl.k8s.io/" + version + "/bin/linux/" + runtime.GOARCH + "/" + program
		files = append(files, download.File{Address: address, Sums: address + ".sha256"})
	}
	return files
}

// officialEtcd is the archive that etcd's release notes name, and the list of sums next to it.
func officialEtcd(version string) []download.File {
	release := "github.com/etcd-io/etcd/releases/download/" + version + "/"
	return []download.File{{
		Address: release + "etcd-" + version + "-linux-" + runtime.GOARCH + ".tar.gz", Sums: release + "SHA256SUMS",
	}}
}

// officialCoreDNS has the names that CoreDNS's Makefile.release gives.
func officialCoreDNS(version string) []download.File {
	address := "github.com/coredns/coredns/releases/download/v" + version + "/coredns_" + version + "_linux_" +
		runtime.GOARCH + ".tgz"
	return []download.File{{Address: address, Sums: address + ".sha256"}}
}

// downloads reports whether a set is taken from its official release.
func (b *Builder) downloads(set binaries) bool { return b.Source == Official && len(set.official) > 0 }

// fetch downloads a set of binaries unless the cache holds it, and returns its directory.
func (b *Builder) fetch(ctx context.Context, set binaries) (string, error) {
	key := strings.Join([]string{set.name, set.version, "official", runtime.GOARCH}, "-")
	return b.cached(key, func(dir string) error {
		return b.Report.StepWith("download "+set.name+" "+set.version, func(detail func(string)) error {
			for _, file := range set.official {
				if err := b.fetchFile(ctx, file, dir, detail); err != nil {
					return err
				}
			}
			programs := set.programs()
			for _, program := range programs {
				if _, err := os.Stat(filepath.Join(dir, program)); err != nil {
					return fmt.Errorf("the release has no %s: leave out BINARIES=official to compile it", program)
				}
			}
			return writeDigest(dir, programs)
		})
	})
}

// programs are those that a directory of the set has.
func (b binaries) programs() []string {
	if len(b.names) > 0 {
		return b.names
	}
	return slices.Collect(maps.Values(b.packages))
}

// fetchFile puts a program into a directory, or all programs of an archive.
func (b *Builder) fetchFile(ctx context.Context, file download.File, dir string, detail func(string)) error {
	target := filepath.Join(dir, path.Base(file.Address))
	if err := b.Downloads.Fetch(ctx, file, target, detail); err != nil {
		return err
	}
	if !strings.HasSuffix(target, "gz") {
		return nil
	}
	if err := extractPrograms(target, dir); err != nil {
		return fmt.Errorf("unpack %s: %w", path.Base(target), err)
	}
	return os.Remove(target)
}

// extractPrograms writes the executable files of an archive into a directory, without theirs.
func extractPrograms(archive, dir string) error {
	file, err := os.Open(archive)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	compressed, err := gzip.NewReader(file)
	if err != nil {
		return err
	}
	for entries := tar.NewReader(compressed); ; {
		entry, err := entries.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if entry.Typeflag != tar.TypeReg || entry.Mode&0o111 == 0 {
			continue
		}
		if err := writeProgram(filepath.Join(dir, path.Base(entry.Name)), entries); err != nil {
			return err
		}
	}
}

func writeProgram(target string, content io.Reader) error {
	program, err := os.OpenFile(target, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o755)
	if err != nil {
		return err
	}
	_, err = io.Copy(program, content)
	return errors.Join(err, program.Close())
}
