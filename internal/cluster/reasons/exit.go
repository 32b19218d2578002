package reasons

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/etcdlog"
)

// maxQuote limits the length of a program's last error, in bytes.
const maxQuote = 400

var (
	// fatalLine matches a fatal error from the Go runtime or package flag.
	fatalLine = regexp.MustCompile(`^panic: |^fatal error: |` + flagError.String())
	// flagError matches how package flag rejects a command line.
	flagError = regexp.MustCompile(`^flag provided but not defined|^invalid (boolean )?value .* for (flag )?-`)
)

// lastError returns the error that a container exited with; empty if its termination message has none. Our own programs
// leave one sentence there. For etcd it is the end of the log, cut at any byte, so its lines may not be valid JSON.
func lastError(message string) string {
	lines := strings.Split(strings.TrimSpace(message), "\n")
	last := lines[len(lines)-1]
	switch i := slices.IndexFunc(lines, isFatal); {
	case i >= 0:
		return quote(cmp.Or(fieldsOf(lines[i]), lines[i]))
	case etcdlog.Parse(last).Get("error") != "": // invalid flags, for example, are logged as a warning
		return quote(fieldsOf(last))
	case strings.Contains(message, "{"):
		return ""
	default:
		return oneLine(message)
	}
}

func quote(text string) string { return Shorten(oneLine(text), maxQuote) }

// fieldsOf joins the message and the error of a log line.
func fieldsOf(line string) string {
	fields := etcdlog.Parse(line)
	texts := slices.DeleteFunc([]string{fields.Get("msg"), fields.Get("error")}, func(s string) bool { return s == "" })
	return strings.Join(texts, ": ")
}

func isFatal(line string) bool {
	level := etcdlog.Parse(line).Get("level")
	return level == "fatal" || level == "panic" || fatalLine.MatchString(line)
}

// ofUnwritable reports a container that exited because it may not write to its PVC, which no restart changes. hostPath
// and NFS volumes ignore fsGroup.
func ofUnwritable(pod *corev1.Pod, s corev1.ContainerStatus) *Problem {
	exit := cmp.Or(s.State.Terminated, s.LastTerminationState.Terminated)
	i := slices.IndexFunc(pod.Spec.Containers, func(c corev1.Container) bool { return c.Name == s.Name })
	if exit == nil || s.State.Running != nil || i < 0 {
		return nil
	}
	for _, mount := range pod.Spec.Containers[i].VolumeMounts {
		at := slices.IndexFunc(pod.Spec.Volumes, func(v corev1.Volume) bool {
			return v.Name == mount.Name && v.PersistentVolumeClaim != nil
		})
		denial := regexp.MustCompile(`\w+ ` + regexp.QuoteMeta(mount.MountPath) + `(/\S*)?: permission denied`)
		denied := denial.FindString(lastError(exit.Message))
		if denied != "" && !mount.ReadOnly && at >= 0 {
			return new(deniedProblem(pod, pod.Spec.Volumes[at].PersistentVolumeClaim.ClaimName, denied))
		}
	}
	return nil
}

// deniedProblem names the PVC, unless it is a member's own. The members' problems are listed as one.
func deniedProblem(pod *corev1.Pod, pvc, denied string) Problem {
	who := userOf(pod) + " (" + denied + ")"
	p := VolumeNotWritable.With(who)
	if !strings.HasPrefix(pvc, pod.Name+"-") {
		p.Message = "PVC " + pvc + " cannot be read or written by " + who
	}
	return p
}

func userOf(pod *corev1.Pod) string {
	if c := pod.Spec.SecurityContext; c != nil && c.RunAsUser != nil {
		return fmt.Sprint("user ", *c.RunAsUser)
	}
	return "the Pod's user"
}

// StoppedByReboot reports whether the container was running when its node stopped. containerd makes up this exit when
// it starts and finds the process gone. The exit may be nil.
func StoppedByReboot(exit *corev1.ContainerStateTerminated) bool {
	return exit != nil && exit.ExitCode == 255 && exit.Reason == "Unknown"
}
