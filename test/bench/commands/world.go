package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"golang.org/x/sync/errgroup"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/test/bench/delay"
	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/scope"
)

// world is a namespace with the cluster demo, which holds one input, and a directory in which the scripts run.
type world struct {
	options
	input
	env            *framework.Environment
	namespace, dir string
	revision       int64 // the cluster's, after it was filled
}

func (w *world) connect(ctx context.Context) error {
	kube, err := framework.NewKube()
	if err != nil {
		return err
	}
	if w.env, err = kube.Connect(ctx); err != nil {
		return err
	}
	return errors.Join(w.env.RequireOperator(ctx), w.writeKubeconfigs(ctx))
}

// remove waits, so that the next input has the machine to itself.
func (w *world) remove(ctx context.Context) error {
	err := w.shell(context.WithoutCancel(ctx), "near", "", "log", "kubectl delete namespace $NAMESPACE")
	return errors.Join(err, os.RemoveAll(w.dir))
}

// createCluster also prepares what the alternatives need. Its last command fills kubectl's cache for the far address.
func (w *world) createCluster(ctx context.Context) error {
	err := w.shell(ctx, "near", "", "log", `kubectl create namespace $NAMESPACE; kubectl create -f - <<<"---
{apiVersion: quorate.dev/v1alpha1, kind: EtcdCluster, metadata: {name: demo},
  spec: {replicas: 3, version: $VERSION, storage: {size: $SIZE}}}"
kubectl wait etcdcluster/demo --for=condition=Ready --timeout=5m
for file in ca.crt tls.crt tls.key; do
  kubectl get secret demo-client-tls -o "go-template={{index .data \"$file\" | base64decode}}" >$file
done
`+writeOtherPods+`
kubectl --kubeconfig=far get pods`)
	if err != nil {
		return err
	}
	return w.fill(ctx)
}

func (in input) key(i int) string { return fmt.Sprintf("/data/tenant-%03d/%07d", i%in.prefixes, i) }

// fill writes the input in the largest transactions that etcd takes.
func (w *world) fill(ctx context.Context) error {
	members := w.env.Members(client.ObjectKey{Namespace: w.namespace, Name: "demo"})
	defer members.Close()
	etcd, err := members.Client(ctx, "demo-0")
	if err != nil {
		return err
	}
	var writers errgroup.Group
	writers.SetLimit(4)
	for first, batch := 0, min(128, 1<<20/w.valueBytes); first < w.keys; first += batch {
		writers.Go(func() error { return w.put(ctx, etcd, first, min(w.keys, first+batch)) })
	}
	if err := writers.Wait(); err != nil {
		return fmt.Errorf("fill the cluster: %w", err)
	}
	last, err := etcd.Get(ctx, w.key(0))
	if err == nil {
		w.revision = last.Header.Revision
	}
	return err
}

// put writes random lines of text. It repeats a request that timed out, because all members share one disk.
func (in input) put(ctx context.Context, etcd *clientv3.Client, first, end int) error {
	var puts []clientv3.Op
	random := make([]byte, base64.RawStdEncoding.DecodedLen(in.valueBytes))
	for i := first; i < end; i++ {
		_, _ = rand.Read(random) // it returns no error
		puts = append(puts, clientv3.OpPut(in.key(i), base64.RawStdEncoding.EncodeToString(random)))
	}
	for attempt := 1; ; attempt++ {
		_, err := etcd.Txn(ctx).Then(puts...).Commit()
		if !errors.Is(err, rpctypes.ErrTimeout) || attempt == 5 {
			return err
		}
	}
}

func (w *world) linkPrograms() (err error) {
	for name, program := range map[string]string{
		"quorate-now": w.plugin, "quorate-before": cmp.Or(w.before, w.plugin), "kubectl": w.kubectl,
		"etcdctl": filepath.Join(w.etcd, "etcdctl"), "etcdutl": filepath.Join(w.etcd, "etcdutl"),
	} {
		path, errPath := filepath.Abs(program)
		err = errors.Join(err, errPath, os.Symlink(path, filepath.Join(w.dir, name)))
	}
	return err
}

// writeKubeconfigs writes the files near and far. With far, each round trip is delayed.
func (w *world) writeKubeconfigs(ctx context.Context) error {
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	rules.ExplicitPath = w.env.Kubeconfig()
	config, errConfig := rules.Load()
	server, errServer := url.Parse(w.env.Config.Host)
	if err := errors.Join(errConfig, errServer); err != nil {
		return err
	}
	current := config.Contexts[config.CurrentContext]
	current.Namespace = w.namespace
	errNear := clientcmd.WriteToFile(*config, filepath.Join(w.dir, "near"))
	proxy, errProxy := delay.Proxy(ctx, net.JoinHostPort(server.Hostname(), cmp.Or(server.Port(), "443")), w.delay)
	cluster := config.Clusters[current.Cluster]
	cluster.Server, cluster.TLSServerName = "https://"+proxy, cmp.Or(cluster.TLSServerName, server.Hostname())
	return errors.Join(errNear, errProxy, clientcmd.WriteToFile(*config, filepath.Join(w.dir, "far")))
}

// timeOnce returns a time only if the script's result is right.
func (w *world) timeOnce(ctx context.Context, side, prepare string, s script) (time.Duration, error) {
	if err := w.shell(ctx, "near", side, "log", prepare); err != nil {
		return 0, err
	}
	began := time.Now()
	if err := w.shell(ctx, "far", side, "out", s.run); err != nil {
		return 0, err
	}
	took := time.Since(began)
	if err := w.shell(ctx, "near", side, "log", s.check); err != nil {
		return 0, fmt.Errorf("wrong result: %w\nThe command printed:\n%s", err, w.tail("out"))
	}
	return took, nil
}

// shell runs a script with its output in a file, and then kills what it has left running, such as a port forward.
func (w *world) shell(ctx context.Context, kubeconfig, side, output, text string) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", "-c", "exec >"+output+" 2>&1\n"+prelude+text)
	cmd.Dir, cmd.SysProcAttr = w.dir, &syscall.SysProcAttr{Setpgid: true}
	cmd.Env = append(os.Environ(), "PATH="+w.dir+":"+os.Getenv("PATH"), "KUBECONFIG="+filepath.Join(w.dir, kubeconfig),
		"KUBECACHEDIR="+filepath.Join(w.dir, "cache"), "SIDE="+side, "NAMESPACE="+w.namespace, "VERSION="+scope.Etcd(),
		"KEY="+w.key(0), fmt.Sprint("KEYS=", w.keys), fmt.Sprint("REVISION=", w.revision),
		fmt.Sprintf("SIZE=%dMi", 2048+5*w.keys*w.valueBytes>>20))
	err := cmd.Run()
	if cmd.Process != nil {
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) // its group is usually empty
	}
	if err != nil {
		return fmt.Errorf("%.100s: %w\n%s", text, err, w.tail(output))
	}
	return nil
}

func (w *world) tail(file string) []byte {
	text, _ := os.ReadFile(filepath.Join(w.dir, file)) // it only explains another error
	return text[max(0, len(text)-2000):]
}
