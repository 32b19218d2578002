package main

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
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/plugin/gather"
	"github.com/quorate/quorate/internal/plugin/view"
)

// relayPatience is how long a running relay may take to reach a member.
const relayPatience = 20 * time.Second

// relayOptions customize the Pod through which a user reaches a cluster in another namespace.
type relayOptions struct{ image string }

// reachAs is reach with the credentials of an EtcdUser. Without permissions in the cluster's namespace, or if the
// options ask for it, it connects through a temporary Pod in the user's namespace.
func (p *plugin) reachAs(ctx context.Context, user string, o relayOptions) (*access, error) {
	if err := p.connect(); err != nil {
		return nil, err
	}
	u := &v1alpha1.EtcdUser{}
	if err := p.source.Client.Get(ctx, p.key(user), u); err != nil {
		return nil, fmt.Errorf("read the EtcdUser: %w", err)
	}
	ready := meta.FindStatusCondition(u.Status.Conditions, v1alpha1.ConditionReady)
	if ready != nil && ready.Reason != v1alpha1.ReasonAccessGiven {
		fmt.Fprintf(p.err, "EtcdUser %s reports %s: %s\n", user, ready.Reason, view.Clean(ready.Message))
	}
	credentials, err := p.source.CredentialsOf(ctx, u)
	if o.image == "" && len(p.pod.labels) == 0 {
		a, err := p.open(ctx, certs.ClusterOfUser(u), "", func() (gather.Credentials, error) { return credentials, err })
		if err == nil {
			a.user = u
		}
		if !gather.Forbidden(err) {
			return a, err
		}
	}
	if err != nil {
		return nil, err
	}
	a := &access{credentials: credentials, user: u, secure: true}
	if err := p.relay(ctx, a, u, o); err != nil {
		a.close()
		return nil, err
	}
	return a, nil
}

// relay connects through a new Pod, which closing the access deletes.
func (p *plugin) relay(ctx context.Context, a *access, u *v1alpha1.EtcdUser, o relayOptions) error {
	image := cmp.Or(o.image, ptr.Deref(u.Status.Image, ""))
	if len(u.Status.Endpoints) == 0 || image == "" {
		return fmt.Errorf("the status of EtcdUser %[1]s has no endpoints or image yet: see kubectl -n %[2]s describe "+
			"etcduser %[1]s", u.Name, u.Namespace)
	}
	observed, err := p.podSettings(ctx, p.newCluster(""), image)
	if err != nil {
		return err
	}
	pod := jobs.UserRelay(observed, u, "quorate-relay-"+rand.String(5), image)
	// An interrupt can arrive while the Pod is being created. Creation continues, so that the deletion finds the Pod.
	last, cancel := context.WithTimeout(context.WithoutCancel(ctx), lastWords)
	defer cancel()
	if err := p.source.Client.Create(last, pod); err != nil {
		return fmt.Errorf("create a Pod to reach the cluster from namespace %s: %w", u.Namespace, explainRefusal(err))
	}
	a.cleanUp = func() {
		if err := p.deletePod(ctx, pod); err != nil {
			fmt.Fprintln(p.err, err)
		}
	}
	fmt.Fprintf(p.err, "Connecting through the temporary Pod %s.\n", pod.Name)
	if err := p.awaitRunning(ctx, pod); err != nil {
		return err
	}
	address, err := p.source.Keep(ctx, pod, metadata.ClientPort)
	if err != nil {
		return err
	}
	if wait.PollUntilContextTimeout(ctx, step, relayPatience, true, func(ctx context.Context) (bool, error) {
		return a.credentials.Reaches(ctx, address), nil
	}) != nil {
		return fmt.Errorf("no member of EtcdCluster %s answers from namespace %s. The cluster is down, or a "+
			"NetworkPolicy blocks the connection. If the policy selects Pods by label, add --pod-labels KEY=VALUE",
			certs.ClusterOfUser(u), u.Namespace)
	}
	a.members = []reached{{pod: pod, address: address}}
	return nil
}

// awaitRunning waits for the relay to start.
func (p *plugin) awaitRunning(ctx context.Context, pod *corev1.Pod) error {
	if err := p.awaitStart(ctx, pod); err != nil || pod.Status.Phase == corev1.PodRunning {
		return err
	}
	return fmt.Errorf("the Pod %s has failed: %s. To use another etcd image, set --image", pod.Name,
		cmp.Or(pod.Status.Message, "etcd gateway exited"))
}

// awaitStart waits until a Pod is no longer pending, and reports delays.
func (p *plugin) awaitStart(ctx context.Context, pod *corev1.Pod) error {
	said := ""
	err := wait.PollUntilContextCancel(ctx, step, true, func(ctx context.Context) (bool, error) {
		if err := p.source.Client.Get(ctx, client.ObjectKeyFromObject(pod), pod); err != nil {
			return false, err //nolint:wrapcheck // it is wrapped below
		}
		return pod.Status.Phase != corev1.PodPending, p.reportDelay(ctx, pod, &said)
	})
	if err != nil {
		return fmt.Errorf("wait for Pod %s: %w", pod.Name, err)
	}
	return nil
}
