package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/test/framework"
)

const (
	namespace = "quorate-demo"
	// ownLabel marks the namespace as one that the next run may delete.
	ownLabel = "quorate.dev/demo"
	// logFile is begun by setup.sh.
	logFile = "bin/demo.log"
)

// demo is what the steps share.
type demo struct {
	*screen
	env *framework.Environment
	log io.Writer
	// patience is the timeout of each step.
	patience      time.Duration
	ownsNamespace bool

	// members and writer belong to the client that writes throughout.
	members *framework.Members
	writer  *framework.Writer
}

var clusterKey = types.NamespacedName{Namespace: namespace, Name: cluster}

func run(ctx context.Context, skipSetup bool) error {
	patience, err := scaled(3*time.Minute, os.Getenv(scaleVariable))
	if err != nil {
		return err
	}
	env, err := connect(ctx, skipSetup)
	if err != nil {
		return err
	}
	log, err := os.OpenFile(filepath.Join(env.Root, logFile), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	defer func() { _ = log.Close() }()
	klog.SetSlogLogger(slog.New(slog.NewTextHandler(log, nil))) // client-go logs each timeout, although it is retried
	d := &demo{screen: &screen{out: os.Stdout}, env: env, log: log, patience: patience}
	d.members = env.Members(clusterKey)
	defer d.members.Close()
	if err = d.within(ctx, d.prepare); err == nil {
		err = d.play(ctx)
	}
	if err != nil {
		return fmt.Errorf("%w%s", d.diagnose(ctx, err), d.cleanup())
	}
	return nil
}

func connect(ctx context.Context, skipSetup bool) (*framework.Environment, error) {
	kube, err := framework.NewKube()
	if err != nil {
		return nil, err
	}
	if !skipSetup {
		setup := exec.CommandContext(ctx, "make", "--no-print-directory", "-C", kube.Root, "demo-setup")
		setup.Stdout, setup.Stderr = os.Stdout, os.Stderr
		if err := setup.Run(); err != nil {
			return nil, fmt.Errorf("make demo-setup: %w", err)
		}
	}
	// kubectl finds its plugins on the PATH.
	if err := os.Setenv("PATH", filepath.Join(kube.Root, "bin")+":"+os.Getenv("PATH")); err != nil {
		return nil, err
	}
	return kube.Connect(ctx)
}

// prepare waits for the operator, and creates an empty namespace.
func (d *demo) prepare(ctx context.Context) error {
	if err := d.eventually(ctx, d.operatorReady); err != nil {
		return err
	}
	earlier := &corev1.Namespace{}
	err := d.env.Client.Get(ctx, client.ObjectKey{Name: namespace}, earlier)
	if err == nil {
		err = d.removeEarlierRun(ctx, earlier)
	}
	if client.IgnoreNotFound(err) != nil {
		return err
	}
	err = d.env.Client.Create(ctx, &corev1.Namespace{
		Name: namespace, Labels: map[string]string{ownLabel: "true"},
	})
	d.ownsNamespace = err == nil
	return err
}

func (d *demo) removeEarlierRun(ctx context.Context, earlier *corev1.Namespace) error {
	if earlier.Labels[ownLabel] != "true" {
		return errors.New("the namespace " + namespace + " exists, and the demo did not create it: use another cluster")
	}
	d.ownsNamespace = true
	d.print("Deleting the namespace %s of the previous run.", namespace)
	if err := d.env.Client.Delete(ctx, earlier); err != nil {
		return err
	}
	// Otherwise the archiver spends its grace period trying to reach etcd, which is gone.
	err := d.env.Client.DeleteAllOf(ctx, &corev1.Pod{}, client.InNamespace(namespace), client.GracePeriodSeconds(1))
	if err != nil {
		return err
	}
	return d.env.AwaitGone(ctx, earlier)
}

// diagnose logs the state of the namespace, unless the user interrupted the demo.
func (d *demo) diagnose(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return errors.New("interrupted")
	}
	ctx, cancel := context.WithTimeout(ctx, max(d.patience/6, 30*time.Second))
	defer cancel()
	fmt.Fprintln(d.log, d.env.Diagnose(ctx, namespace))
	return fmt.Errorf("%w\nObjects, events and logs are at the end of %s", err, filepath.Join(d.env.Root, logFile))
}
