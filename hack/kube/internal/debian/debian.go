// Package debian installs the host programs that the local Kubernetes runs on.
package debian

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/quorate/quorate/hack/kube/internal/command"
	"github.com/quorate/quorate/hack/kube/internal/progress"
)

// requirement maps a program to the Debian package that has it.
type requirement struct{ program, pkg string }

func requirements() []requirement {
	return []requirement{
		{"containerd", "containerd"}, {"ctr", "containerd"}, {"runc", "runc"},
		{"ptp", "containernetworking-plugins"},
		{"nft", "nftables"}, {"iptables", "iptables"}, {"ip", "iproute2"}, {"conntrack", "conntrack"},
		{"socat", "socat"}, {"mkfs.xfs", "xfsprogs"}, {"modprobe", "kmod"},
		{"losetup", "mount"}, {"mount", "mount"}, {"nsenter", "util-linux"}, {"unshare", "util-linux"},
	}
}

// Install installs the packages of those programs that are missing; it does nothing when none is. Each of the extra
// programs is in a package of its name. The argument hack is the directory "hack" of the checkout.
func Install(ctx context.Context, hack string, report *progress.Reporter, extra ...string) error {
	wanted := requirements()
	for _, program := range extra {
		wanted = append(wanted, requirement{program, program})
	}
	missing := missingPackages(wanted, have)
	if len(missing) == 0 {
		return nil
	}
	list := strings.Join(missing, " ")
	if _, err := exec.LookPath("apt-get"); err != nil {
		return fmt.Errorf("these programs are missing and apt-get is not there to install them: %s", list)
	}
	if os.Geteuid() != 0 {
		return fmt.Errorf("packages are missing: run this as root, or apt-get install %s", list)
	}
	script := filepath.Join(hack, "make", "apt-install.sh")
	apt := installer{script: script, policy: "/usr/sbin/policy-rc.d", report: report}
	err := report.Step("install packages "+list, func() error { return apt.install(ctx, missing) })
	if err == nil && slices.Contains(missing, "containerd") {
		disableService(ctx, "containerd")
	}
	return err
}

// disableService also keeps it from being started by the next boot. Without systemd there is nothing to do.
func disableService(ctx context.Context, service string) {
	if _, err := exec.LookPath("systemctl"); err == nil {
		_ = command.Run(ctx, "systemctl", "disable", service)
	}
}

func missingPackages(wanted []requirement, have func(program string) bool) []string {
	var missing []string
	for _, r := range wanted {
		if !have(r.program) && !slices.Contains(missing, r.pkg) {
			missing = append(missing, r.pkg)
		}
	}
	return missing
}

// have looks for a program on the PATH, in the directories of system programs and among the CNI plugins.
func have(program string) bool {
	if _, err := exec.LookPath(program); err == nil {
		return true
	}
	for _, dir := range []string{"/usr/sbin", "/sbin", "/usr/lib/cni", "/opt/cni/bin"} {
		if _, err := os.Stat(filepath.Join(dir, program)); err == nil {
			return true
		}
	}
	return false
}
