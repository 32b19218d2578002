package framework

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	corev1 "k8s.io/api/core/v1"
)

// KillEtcd kills the etcd process of a member Pod, as the out-of-memory killer would. It works only when the nodes run
// on this machine.
func KillEtcd(pod *corev1.Pod) error {
	process, err := Process(pod, "etcd")
	if err != nil {
		return err
	}
	if err := process.Kill(); err != nil {
		return fmt.Errorf("kill etcd of Pod %s, process %d: %w", pod.Name, process.Pid, err)
	}
	return nil
}

// Freeze stops a program in a Pod with SIGSTOP.
func Freeze(pod *corev1.Pod, program string) (*os.Process, error) {
	process, err := Process(pod, program)
	if err != nil {
		return nil, err
	}
	return process, process.Signal(syscall.SIGSTOP)
}

// Process is a program that runs in a Pod on this machine.
func Process(pod *corev1.Pod, program string) (*os.Process, error) {
	pid, err := processID(pod, program)
	if err != nil {
		return nil, fmt.Errorf("find %s of Pod %s: %w", program, pod.Name, err)
	}
	return os.FindProcess(pid)
}

// processID finds the process by its name and by the cgroup that the kubelet names for the Pod's UID.
func processID(pod *corev1.Pod, program string) (int, error) {
	if pod.UID == "" {
		return 0, errors.New("the Pod has no UID") // it would match every cgroup
	}
	processes, err := filepath.Glob("/proc/[0-9]*")
	if err != nil {
		return 0, err
	}
	for _, dir := range processes {
		name, _ := os.ReadFile(filepath.Join(dir, "comm")) // a process that has ended meanwhile is not the one
		cgroup, _ := os.ReadFile(filepath.Join(dir, "cgroup"))
		groups := strings.ReplaceAll(string(cgroup), "_", "-") // the systemd driver writes the UID with underscores
		if strings.TrimSpace(string(name)) == program && strings.Contains(groups, string(pod.UID)) {
			return strconv.Atoi(filepath.Base(dir))
		}
	}
	return 0, errors.New("no such process runs on this machine")
}
