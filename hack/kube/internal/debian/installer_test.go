package debian

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/quorate/quorate/hack/kube/internal/progress"
)

const (
	script       = "../../../make/apt-install.sh"
	frontendLock = "var/lib/dpkg/lock-frontend"
	control      = "Package: example\nVersion: 1\nArchitecture: all\nMaintainer: none\nDescription: none\n"
)

// machine is a directory in which the real apt-get and dpkg keep all their state. Its repository has the package
// "example", and its package lists are absent.
type machine struct {
	t    *testing.T
	root string
	said strings.Builder
	// onWait is called when the installer says that it waits.
	onWait func()
}

func newMachine(t *testing.T) *machine {
	t.Helper()
	if _, err := exec.LookPath("apt-get"); err != nil {
		t.Skip("this machine has no apt-get")
	}
	m := &machine{t: t, root: t.TempDir()}
	_, err := os.ReadFile(script) // so that Go's test cache notices changes
	m.must(err)
	for _, dir := range []string{"var/lib/apt/lists/partial", "var/cache/apt/archives/partial", "var/log/apt", "repository"} {
		m.must(os.MkdirAll(m.path(dir), 0o755))
	}
	m.write("var/lib/dpkg/status", "")
	m.write("etc/apt/sources.list", "deb [trusted=yes] copy:"+m.path("repository")+" ./\n")
	m.write("apt.conf", fmt.Sprintf(`Dir "%s"; Dir::State::status "%[1]s/var/lib/dpkg/status"; APT::Sandbox::User "root";
		DPkg::Options {"--root=%[1]s"; "--log=%[1]s/dpkg.log"; "--force-not-root"; "--force-script-chrootless";};`+"\n", m.root))
	t.Setenv("APT_CONFIG", m.path("apt.conf"))
	t.Setenv("TIMEOUT_SCALE", "")
	m.publishPackage()
	return m
}

// publishPackage builds a package that asks the policy whether it may start a service, and records the answer.
func (m *machine) publishPackage() {
	m.write("source/DEBIAN/control", control)
	m.write("source/DEBIAN/postinst", fmt.Sprintf("#!/bin/sh\n%s\necho $? >%s\n", m.path("policy"), m.path("answer")))
	deb := m.path("repository/example.deb")
	if out, err := exec.CommandContext(m.t.Context(), "dpkg-deb", "--build", m.path("source"), deb).CombinedOutput(); err != nil {
		m.t.Fatalf("%v: %s", err, out)
	}
	content, err := os.ReadFile(deb)
	m.must(err)
	m.write("repository/Packages", fmt.Sprintf("%sFilename: example.deb\nSize: %d\nSHA256: %x\n", control, len(content), sha256.Sum256(content)))
}

func (m *machine) must(err error) {
	m.t.Helper()
	if err != nil {
		m.t.Fatal(err)
	}
}

func (m *machine) path(name string) string { return filepath.Join(m.root, name) }

func (m *machine) write(name, content string) {
	m.must(os.MkdirAll(filepath.Dir(m.path(name)), 0o755))
	m.must(os.WriteFile(m.path(name), []byte(content), 0o755))
}

// read returns the content of a file; empty if the file does not exist.
func (m *machine) read(name string) string {
	content, err := os.ReadFile(m.path(name))
	if !os.IsNotExist(err) {
		m.must(err)
	}
	return strings.TrimSpace(string(content))
}

// hold takes a lock as apt does.
func (m *machine) hold(lock string) (release func()) {
	file, err := os.Create(m.path(lock))
	m.must(err)
	m.must(syscall.FcntlFlock(file.Fd(), syscall.F_SETLK, &syscall.Flock_t{Type: syscall.F_WRLCK}))
	release = func() { _ = file.Close() }
	m.t.Cleanup(release)
	return release
}

// Write receives the installer's progress.
func (m *machine) Write(line []byte) (int, error) {
	if strings.Contains(string(line), "waiting up to") && m.onWait != nil {
		m.onWait()
	}
	return m.said.Write(line)
}

func (m *machine) install(ctx context.Context, name string) error {
	return installer{script: script, policy: m.path("policy"), report: progress.New(m)}.install(ctx, []string{name})
}

func TestInstall_WaitsForEachLock(t *testing.T) {
	for _, lock := range []string{frontendLock, "var/lib/dpkg/lock", "var/lib/apt/lists/lock", "var/cache/apt/archives/lock"} {
		t.Run(lock, func(t *testing.T) {
			m := newMachine(t)
			release := m.hold(lock)
			m.onWait = func() {
				if m.read("policy") != "" {
					t.Error("the policy keeps the holder of the lock from starting services")
				}
				release()
			}
			m.must(m.install(t.Context(), "example"))
			if said := m.said.String(); !strings.Contains(said, lock) || !strings.Contains(said, "was released") {
				t.Errorf("the wait for the lock and its end were not reported:\n%s", said)
			}
			if answer, left := m.read("answer"), m.read("policy"); answer != "101" || left != "" {
				t.Errorf("the policy answered %q, want 101, and %q is left of it", answer, left)
			}
		})
	}
}

func TestInstall_GivesUpAtTheDeadline(t *testing.T) {
	m := newMachine(t)
	m.hold(frontendLock)
	t.Setenv("TIMEOUT_SCALE", "0.004")
	err := m.install(t.Context(), "example")
	if !strings.Contains(fmt.Sprint(err), "gave up on apt's lock after 2 s") || strings.Count(m.said.String(), "waiting") != 1 {
		t.Errorf("got the error %v, want one wait that ends after 2 s:\n%s", err, &m.said)
	}
}

func TestInstall_CancelEndsTheWait(t *testing.T) {
	m := newMachine(t)
	m.hold(frontendLock)
	t.Setenv("TIMEOUT_SCALE", "0.05")
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	m.onWait = cancel
	if err := m.install(ctx, "example"); err == nil || strings.Contains(m.said.String(), "gave up") {
		t.Errorf("got the error %v, want one before the deadline:\n%s", err, &m.said)
	}
}

func TestInstall_OtherErrorsAreFinal(t *testing.T) {
	m := newMachine(t)
	err := m.install(t.Context(), "absent")
	if !strings.Contains(fmt.Sprint(err), "Unable to locate package absent") || strings.Contains(m.said.String(), "waiting") {
		t.Errorf("got the error %v, want apt's without a wait:\n%s", err, &m.said)
	}
}

func TestInstall_KeepsTheMachinesPolicy(t *testing.T) {
	m := newMachine(t)
	m.write("policy", "#!/bin/sh\nexit 104\n")
	m.must(m.install(t.Context(), "example"))
	if answer := m.read("answer"); answer != "104" || m.read("policy") == "" {
		t.Errorf("the policy answered %q, want 104 from one that still exists", answer)
	}
}
