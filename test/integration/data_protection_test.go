package integration

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// terminal is a user's shell with kubectl and Helm, for an API server that one test has alone. No operator runs, so the
// test writes what the policies read of a cluster's status.
type terminal struct {
	t    *testing.T
	root string
	env  []string
}

// newTerminal returns once the admission policies are in effect.
func newTerminal(t *testing.T) terminal {
	t.Helper()
	root, err := checkoutRoot()
	if err != nil {
		t.Fatal(err)
	}
	kubeconfig := writeFile(t, filepath.Join(t.TempDir(), "kubeconfig"), string(ownServer(t).environment.KubeConfig))
	sh := terminal{t: t, root: root, env: append(os.Environ(), "KUBECONFIG="+kubeconfig, "KUBECACHEDIR="+t.TempDir(),
		"HELM_CACHE_HOME="+t.TempDir(), "HELM_CONFIG_HOME="+t.TempDir(),
		"PATH="+filepath.Dir(kubectlProgram(t))+":"+os.Getenv("PATH"))}
	sh.install("first")
	return sh
}

func (sh terminal) try(ctx context.Context, script string) (string, error) {
	command := exec.CommandContext(ctx, "bash", "-euo", "pipefail", "-c", script)
	command.Dir, command.Env = sh.root, sh.env
	output, err := command.CombinedOutput()
	return strings.TrimSpace(string(output)), err
}

func (sh terminal) run(script string) string {
	sh.t.Helper()
	output, err := sh.try(sh.t.Context(), script)
	if err != nil {
		sh.t.Fatalf("%s: %v\n%s", script, err, output)
	}
	return output
}

// fails runs a script that must fail with this text.
func (sh terminal) fails(script, want string) {
	sh.t.Helper()
	output, err := sh.try(sh.t.Context(), script)
	if err == nil || !strings.Contains(output, want) {
		sh.t.Fatalf("%s: %v, want the error %q:\n%s", script, err, want, output)
	}
	sh.t.Logf("$ %s\n%s", script, output)
}

// await repeats a dry run of a deletion until it has the wanted outcome, because admission reads a cache. It returns
// what kubectl printed.
func (sh terminal) await(refused bool, args string) (output string) {
	sh.t.Helper()
	eventually(sh.t, fmt.Sprintf("deleting %s is refused: %t", args, refused), func(ctx context.Context) bool {
		var err error
		output, err = sh.try(ctx, "kubectl delete --dry-run=server "+args)
		return (err != nil) == refused && strings.Contains(output, "ValidatingAdmissionPolicy") == refused
	})
	return output
}

// refusedUntilAdviceIsFollowed checks that a deletion is refused, and allowed after the command that the refusal prints.
func (sh terminal) refusedUntilAdviceIsFollowed(args string) {
	sh.t.Helper()
	refusal := sh.await(true, args)
	sh.t.Logf("$ kubectl delete %s\n%s", args, refusal)
	_, command, found := strings.Cut(refusal, ": kubectl ")
	if !found {
		sh.t.Fatalf("the refusal has no command: %s", refusal)
	}
	sh.run("kubectl " + command)
	sh.await(false, args)
}

// install applies the CRDs and the policies, and waits until they protect a new namespace.
func (sh terminal) install(namespace string) {
	sh.t.Helper()
	sh.run(`kubectl apply --server-side --force-conflicts -k config/crd
		kubectl wait --for=condition=Established --timeout=2m -f config/crd/bases`)
	sh.cluster(namespace, "deletionProtection: true", "")
	sh.await(true, "namespace "+namespace)
}

// cluster creates a namespace with the cluster demo.
func (sh terminal) cluster(namespace, spec, status string) {
	sh.t.Helper()
	sh.run(fmt.Sprintf(`kubectl create namespace %s
		kubectl -n %[1]s create -f - <<< '%s'`, namespace, demoObject("EtcdCluster", "demo", spec)))
	if status != "" {
		sh.patch(namespace, "status: {"+status+"}", "--subresource=status")
	}
}

func (sh terminal) patch(namespace, patch string, flags ...string) {
	sh.t.Helper()
	sh.run(fmt.Sprintf("kubectl -n %s patch etcdclusters.quorate.dev demo --type=merge -p '%s' %s",
		namespace, patch, strings.Join(flags, " ")))
}

func demoObject(kind, name, spec string) string {
	return fmt.Sprintf("\n---\napiVersion: quorate.dev/v1alpha1\nkind: %s\nmetadata: {name: %s}\nspec: {%s}", kind, name, spec)
}

// contents creates three PVCs and two archives.
func (sh terminal) contents(namespace string) {
	sh.t.Helper()
	var text strings.Builder
	for _, name := range []string{"voter", "learner", "other"} {
		text.WriteString("\n---\napiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {name: " + name + "}\n" +
			"spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}")
	}
	for _, name := range []string{"a", "b"} {
		text.WriteString(demoObject("EtcdArchive", name, "clusterName: demo, destination: {volume: {claimName: "+name+"}}"))
	}
	sh.run("kubectl -n " + namespace + " create -f - <<< '" + text.String() + "'")
}

const (
	protectedAsleep = "deletionProtection: true, hibernated: true"
	statusWithData  = `onlyArchive: a, members: [{name: demo-0, role: Voter, health: Unhealthy, volume: voter},
  {name: demo-1, role: Learner, health: Healthy, volume: learner}, {name: demo-2, role: Voter, health: Unhealthy}]`
)

func TestDataProtection(t *testing.T) {
	own := newTerminal(t)
	// with returns a terminal for a subtest, which has a namespace with a cluster, PVCs and archives.
	with := func(t *testing.T, namespace, spec string) terminal {
		t.Helper()
		sh := terminal{t: t, root: own.root, env: own.env}
		sh.cluster(namespace, spec, statusWithData)
		sh.contents(namespace)
		return sh
	}
	t.Run("the namespace", func(t *testing.T) {
		sh := with(t, "shop", "deletionProtection: true")
		sh.run("kubectl -n shop create -f - <<< '" + demoObject("EtcdCluster", "unprotected", "") + "'")
		sh.await(true, "namespace -l kubernetes.io/metadata.name=shop")
		sh.await(false, "-n shop pvc --all") // the Pods hold them
		sh.refusedUntilAdviceIsFollowed("namespace shop")
	})
	t.Run("the PVCs of a hibernated cluster's voters", func(t *testing.T) {
		sh := with(t, "asleep", protectedAsleep)
		sh.await(true, "-n asleep pvc voter")
		sh.run("kubectl -n asleep delete --wait=false pvc learner other")
		sh.fails("kubectl delete --raw /api/v1/namespaces/asleep/persistentvolumeclaims", "the PVC was not deleted")
		sh.refusedUntilAdviceIsFollowed("-n asleep pvc voter")
	})
	t.Run("only the only archive", func(t *testing.T) {
		sh := with(t, "backups", "deletionProtection: true")
		sh.await(true, "-n backups etcdarchive a")
		sh.patch("backups", "status: {onlyArchive: null}", "--subresource=status")
		sh.await(false, "-n backups etcdarchive a b")
		sh.patch("backups", "status: {onlyArchive: b}", "--subresource=status")
		sh.run("kubectl -n backups annotate etcdclusters.quorate.dev demo quorate.dev/retired-archive=a")
		sh.refusedUntilAdviceIsFollowed("-n backups etcdarchive b")
	})
	t.Run("nothing without the field", func(t *testing.T) {
		sh := with(t, "unset", "hibernated: true")
		with(t, "neighbor", protectedAsleep).await(true, "-n neighbor pvc voter")
		sh.run(`kubectl -n unset delete --wait=false pvc,etcdarchives --all
			kubectl delete --wait=false namespace unset
			kubectl create namespace empty; kubectl delete --wait=false namespace empty`)
	})
	t.Run("nothing that is terminating", func(t *testing.T) {
		sh := with(t, "ending", "hibernated: true")
		sh.run("kubectl -n ending delete --wait=false pvc voter") // its finalizer stays
		sh.patch("ending", "spec: {deletionProtection: true}")
		sh.await(true, "namespace ending")
		sh.run("kubectl -n ending delete --wait=false pvc voter")

		sh = with(t, "ended", "hibernated: true")
		sh.run("kubectl delete --wait=false namespace ended")
		sh.patch("ended", "spec: {deletionProtection: true}")
		with(t, "later", protectedAsleep).await(true, "namespace later") // so admission has seen the patch
		sh.run(`kubectl delete --wait=false namespace ended
			kubectl -n ended delete --wait=false pvc,etcdarchives,etcdclusters.quorate.dev --all`)
	})
	t.Run("delete all spares archives, backups and users", func(t *testing.T) {
		sh := with(t, "all", "")
		if got := sh.run("kubectl api-resources --api-group=quorate.dev --categories=all -o name"); got != "etcdclusters.quorate.dev" {
			t.Errorf("the category all has %q, want only the clusters", got)
		}
		sh.run("kubectl -n all delete all --all; kubectl -n all get etcdarchive a b")
	})
}

func TestDataProtection_CRDs(t *testing.T) {
	sh := newTerminal(t)
	sh.cluster("asleep", protectedAsleep, statusWithData)
	sh.contents("asleep")
	sh.await(true, "-n asleep pvc voter")
	sh.fails("kubectl delete --raw /apis/apiextensions.k8s.io/v1/customresourcedefinitions", "the CRD was not deleted")
	sh.run(`sed 's/quorate\.dev/example.com/' config/crd/bases/*_etcdusers.yaml | kubectl create -f -
		kubectl delete crd etcdusers.example.com`)
	for _, crd := range manifests(t, "crd/bases") {
		sh.refusedUntilAdviceIsFollowed("crd " + crd.GetName())
	}
	sh.run("kubectl delete -f config/crd/bases")
	const everything = "-n asleep pvc/voter namespace/asleep namespace/first"
	sh.await(false, everything)

	// The policies start without the clusters' CRD. The second kind is unknown, as after a restart of the API server.
	sh.run("kubectl create -f config/crd/bases/*_etcdusers.yaml")
	for _, kind := range []string{"EtcdCluster", "Unknown"} {
		sh.run("kubectl delete --ignore-not-found -f config/crd/policy")
		sh.await(false, "crd etcdusers.quorate.dev")
		sh.run("sed 's/kind: EtcdCluster/kind: " + kind + `/' config/crd/policy/data_policy.yaml | kubectl create -f -
			for file in config/crd/policy/{data_binding,crd_deletion_*}.yaml; do kubectl create -f $file; done`)
		sh.await(true, "crd etcdusers.quorate.dev") // so admission has the earlier policy too
		sh.run("kubectl delete --dry-run=server " + everything)
	}

	sh.install("again")
	sh.run("kubectl delete --dry-run=server " + everything)
}
