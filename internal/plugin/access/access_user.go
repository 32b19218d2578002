package access

import (
	"cmp"
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/gather"
	"github.com/quorate/quorate/internal/plugin/helperpod"
	"github.com/quorate/quorate/internal/plugin/view"
)

// relayPatience is how long a running relay may take to reach a member.
const relayPatience = 20 * time.Second

// RelayOptions customize the Pod through which a user reaches a cluster in another namespace.
type RelayOptions struct{ Image string }

// ReachAs is Reach with the credentials of an EtcdUser. Without permissions in the cluster's namespace, or if the
// options ask for it, it connects through a temporary Pod in the user's namespace.
func ReachAs(ctx context.Context, p *cli.Plugin, user string, o RelayOptions) (*Connection, error) {
	if err := p.Connect(); err != nil {
		return nil, err
	}
	u := &v1alpha1.EtcdUser{}
	if err := p.Source.Client.Get(ctx, p.Key(user), u); err != nil {
		return nil, fmt.Errorf("read the EtcdUser: %w", err)
	}
	ready := meta.FindStatusCondition(u.Status.Conditions, v1alpha1.ConditionReady)
	if ready != nil && ready.Reason != v1alpha1.ReasonAccessGiven {
		fmt.Fprintf(p.Err, "EtcdUser %s reports %s: %s\n", user, ready.Reason, view.Clean(ready.Message))
	}
	credentials, err := p.Source.CredentialsOf(ctx, u)
	if o.Image == "" && len(p.Pod.Labels) == 0 {
		a, err := open(ctx, p, certs.ClusterOfUser(u), "", func() (gather.Credentials, error) { return credentials, err })
		if err == nil {
			a.User = u
		}
		if !gather.Forbidden(err) {
			return a, err
		}
	}
	if err != nil {
		return nil, err
	}
	a := &Connection{credentials: credentials, User: u, secure: true}
	if err := relay(ctx, p, a, u, o); err != nil {
		a.Close()
		return nil, err
	}
	return a, nil
}

// relay connects through a new Pod, which closing the access deletes.
func relay(ctx context.Context, p *cli.Plugin, a *Connection, u *v1alpha1.EtcdUser, o RelayOptions) error {
	image := cmp.Or(o.Image, ptr.Deref(u.Status.Image, ""))
	if len(u.Status.Endpoints) == 0 || image == "" {
		return fmt.Errorf("the status of EtcdUser %[1]s has no endpoints or image yet: see kubectl -n %[2]s describe "+
			"etcduser %[1]s", u.Name, u.Namespace)
	}
	cluster, operator, err := helperpod.Settings(ctx, p, p.NewCluster(""), image)
	if err != nil {
		return err
	}
	pod := jobs.UserRelay(cluster, operator, u, "quorate-relay-"+rand.String(5), image)
	// An interrupt can arrive while the Pod is being created. Creation continues, so that the deletion finds the Pod.
	last, cancel := context.WithTimeout(context.WithoutCancel(ctx), helperpod.CleanupTimeout)
	defer cancel()
	if err := p.Source.Client.Create(last, pod); err != nil {
		return fmt.Errorf("create a Pod to reach the cluster from namespace %s: %w", u.Namespace,
			helperpod.ExplainRefusal(err))
	}
	a.cleanUp = func() {
		if err := helperpod.Delete(ctx, p, pod); err != nil {
			fmt.Fprintln(p.Err, err)
		}
	}
	fmt.Fprintf(p.Err, "Connecting through the temporary Pod %s.\n", pod.Name)
	if err := awaitRunning(ctx, p, pod); err != nil {
		return err
	}
	address, err := p.Source.Keep(ctx, pod, metadata.ClientPort)
	if err != nil {
		return err
	}
	if wait.PollUntilContextTimeout(ctx, cli.PollInterval, relayPatience, true, func(ctx context.Context) (bool, error) {
		return a.credentials.Reaches(ctx, address), nil
	}) != nil {
		return fmt.Errorf("no member of EtcdCluster %s answers from namespace %s. The cluster is down, or a "+
			"NetworkPolicy blocks the connection. If the policy selects Pods by label, add --pod-labels KEY=VALUE",
			certs.ClusterOfUser(u), u.Namespace)
	}
	a.Members = []Member{{Pod: pod, address: address}}
	return nil
}

// awaitRunning waits for the relay to start.
func awaitRunning(ctx context.Context, p *cli.Plugin, pod *corev1.Pod) error {
	if err := helperpod.AwaitStart(ctx, p, pod, helperpod.Image{}); err != nil || pod.Status.Phase == corev1.PodRunning {
		return err
	}
	return fmt.Errorf("the Pod %s has failed: %s. To use another etcd image, set --image", pod.Name,
		cmp.Or(pod.Status.Message, "etcd gateway exited"))
}
