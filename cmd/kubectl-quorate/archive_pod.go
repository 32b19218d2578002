package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/diagnosis"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/plugin/gather"
	"github.com/quorate/quorate/internal/plugin/view"
)

// lastWords is the timeout for API calls that must finish even after an interrupt.
const lastWords = 15 * time.Second

// askInPod runs quorate-archive in a temporary Pod and returns its output. It always deletes the Pod.
func (p *plugin) askInPod(
	ctx context.Context, a wantedArchive, image string, flags ...string,
) (output string, err error) {
	pod, err := p.listPod(ctx, a, image, flags...)
	if err != nil {
		return "", err
	}
	// An interrupt can arrive while the Pod is being created. Creation continues, so that the deletion finds the Pod.
	last, cancel := context.WithTimeout(context.WithoutCancel(ctx), lastWords)
	defer cancel()
	err = p.source.Client.Create(last, pod)
	if refused := apierrors.APIStatus(nil); errors.As(err, &refused) {
		return "", fmt.Errorf("create a Pod to read the archive: %w", explainRefusal(err))
	}
	defer func() { err = errors.Join(err, p.deletePod(ctx, pod)) }()
	if err != nil {
		return "", fmt.Errorf("create a Pod to read the archive: %w", err)
	}
	fmt.Fprintf(p.err, "Reading the archive with Pod %s.\n", pod.Name)
	worked, err := p.awaitEnd(ctx, pod)
	if err != nil {
		return "", err
	}
	text, err := p.output(ctx, pod)
	switch {
	case worked:
		return text, err
	case err != nil || strings.TrimSpace(text) == "": // it may never have started
		return "", fmt.Errorf("the Pod that reads the archive failed: %s %s", pod.Status.Reason, pod.Status.Message)
	default:
		return "", &refusedError{text: text}
	}
}

// listPod builds the temporary Pod after checking its prerequisites.
func (p *plugin) listPod(ctx context.Context, a wantedArchive, image string, flags ...string) (*corev1.Pod, error) {
	at, err := p.checkNeeds(ctx, a.at)
	if err != nil {
		return nil, err
	}
	observed, err := p.podSettings(ctx, a.cluster, image)
	if err != nil {
		return nil, err
	}
	pod := jobs.ArchiveList(observed, "quorate-archive-list-"+rand.String(5), at, flags...)
	if deadline, has := ctx.Deadline(); has {
		*pod.Spec.ActiveDeadlineSeconds = max(*pod.Spec.ActiveDeadlineSeconds, int64(time.Until(deadline).Seconds()))
	}
	return pod, nil
}

// podSettings returns what a temporary Pod is built from. The image defaults to the operator's.
func (p *plugin) podSettings(ctx context.Context, c *v1alpha1.EtcdCluster, image string) (_ *state.Cluster, err error) {
	if image == "" {
		if image, err = p.operatorImage(ctx); err != nil {
			return nil, err
		}
	}
	c = c.DeepCopy()
	c.Namespace = p.namespace
	return &state.Cluster{Object: c, OperatorImage: image, PlatformIDs: p.platformChoosesIDs(ctx)}, p.pod.applyTo(c)
}

func (p *plugin) deletePod(ctx context.Context, pod *corev1.Pod) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), lastWords)
	defer cancel()
	if err := client.IgnoreNotFound(p.source.Client.Delete(ctx, pod)); err != nil {
		return fmt.Errorf("delete the Pod: %w. To clean up, run kubectl -n %s delete pod "+
			"%s", err, pod.Namespace, pod.Name)
	}
	return nil
}

// awaitEnd waits for the archive container to exit, ignoring injected sidecars, and reports delays.
func (p *plugin) awaitEnd(ctx context.Context, pod *corev1.Pod) (worked bool, err error) {
	said := ""
	for {
		if err := p.source.Client.Get(ctx, client.ObjectKeyFromObject(pod), pod); err != nil && ctx.Err() == nil {
			return false, fmt.Errorf("get the Pod that reads the archive: %w", err)
		}
		for _, s := range pod.Status.ContainerStatuses {
			if end := s.State.Terminated; end != nil && s.Name == jobs.ArchiveContainer {
				return end.ExitCode == 0, nil
			}
		}
		if pod.Status.Phase == corev1.PodFailed {
			return false, nil
		}
		if err := p.reportDelay(ctx, pod, &said); err != nil {
			return false, err
		}
		select {
		case <-ctx.Done():
			return false, cutShort(ctx, said)
		case <-time.After(step):
		}
	}
}

// mayClear is the shortest grace period of a cause that Kubernetes may resolve by itself, such as by adding a node.
const mayClear = 5 * time.Minute

// reportDelay prints why a temporary Pod has not started, unless that was said last. It returns an error if the Pod
// will not start without a fix.
func (p *plugin) reportDelay(ctx context.Context, pod *corev1.Pod, said *string) error {
	problem := diagnosis.New(p.source.Client).Pending(ctx, pod, p.source.Now())
	if problem == nil {
		return nil
	}
	why := view.Clean(reasons.Join(problem.Message, problem.Advice().String()))
	if problem.Cause.GracePeriod < mayClear {
		return fmt.Errorf("the Pod %s cannot start: %s", pod.Name, why)
	}
	if why != *said {
		fmt.Fprintf(p.err, "Waiting for the Pod: %s\n", view.Clean(problem.Message))
		*said = why
	}
	return nil
}

// output returns everything that the Pod has printed.
func (p *plugin) output(ctx context.Context, pod *corev1.Pod) (string, error) {
	core, err := p.source.Core()
	if err != nil {
		return "", err
	}
	text, err := core.Get().Namespace(pod.Namespace).Resource("pods").Name(pod.Name).SubResource("log").
		VersionedParams(&corev1.PodLogOptions{Container: jobs.ArchiveContainer}, scheme.ParameterCodec).DoRaw(ctx)
	if err != nil {
		return "", fmt.Errorf("read the Pod's output: %w", err)
	}
	return string(text), nil
}

// checkNeeds verifies that the namespace and Secrets exist, so that the Pod does not hang. A missing encryption
// identity is dropped, because listing works without it.
func (p *plugin) checkNeeds(ctx context.Context, at v1alpha1.ArchiveLocation) (v1alpha1.ArchiveLocation, error) {
	if p.lacks(ctx, "Namespace", types.NamespacedName{Name: p.namespace}) {
		return at, fmt.Errorf("there is no namespace %s: kubectl create namespace %s", p.namespace, p.namespace)
	}
	for _, needed := range credentialsOf(at.Destination) {
		if needed.secret != nil && p.lacks(ctx, "Secret", p.key(needed.secret.Name)) {
			return at, fmt.Errorf("the storage requires Secret %s, which does not exist: kubectl -n %s create secret "+
				"generic %s %s",
				needed.secret.Name, p.namespace, needed.secret.Name, needed.content)
		}
	}
	if e := at.Encryption; e != nil && p.lacks(ctx, "Secret", p.key(e.IdentitySecret.Name)) {
		fmt.Fprintf(p.err, "The archive is encrypted, and its identity Secret %s does not exist. Create it before "+
			"you restore: kubectl -n %s create secret generic %s "+
			"--from-file=identity=FILE\n", e.IdentitySecret.Name, p.namespace,
			e.IdentitySecret.Name)
		at.Encryption = nil
	}
	return at, nil
}

// lacks reports whether an object is known not to exist. It returns false if the user cannot read it.
func (p *plugin) lacks(ctx context.Context, kind string, key types.NamespacedName) bool {
	object := &metav1.PartialObjectMetadata{}
	object.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind(kind))
	return apierrors.IsNotFound(p.source.Client.Get(ctx, key, object))
}

// credentials is a Secret that the storage needs, with the kubectl flags that create it.
type credentials struct {
	secret  *v1alpha1.SecretName
	content string
}

func credentialsOf(d v1alpha1.ArchiveDestination) []credentials {
	switch {
	case d.S3 != nil:
		return []credentials{
			{d.S3.CredentialsSecret, "--from-literal=AWS_ACCESS_KEY_ID=... --from-literal=AWS_SECRET_ACCESS_KEY=..."},
			{d.S3.CASecret, "--from-file=ca.crt"},
		}
	case d.GCS != nil:
		return []credentials{{d.GCS.CredentialsSecret, "--from-file=GOOGLE_APPLICATION_CREDENTIALS=key.json"}}
	case d.Azure != nil:
		return []credentials{{d.Azure.CredentialsSecret, "--from-literal=AZURE_STORAGE_KEY=..."}}
	default:
		return nil
	}
}

var errNoImage = errors.New("cannot determine the operator's image")

// operatorImage returns the image of the operator's Deployment.
func (p *plugin) operatorImage(ctx context.Context) (string, error) {
	image, err := p.deployedImage(ctx)
	if err != nil {
		return "", fmt.Errorf("%w (%w): set --image", errNoImage, err)
	}
	return image, nil
}

// deployedImage looks for the operator's Deployment in the namespace of its Lease.
func (p *plugin) deployedImage(ctx context.Context) (string, error) {
	namespace := operatorNamespace
	if operator, err := p.source.Operator(ctx); err == nil && operator != nil && operator.Namespace != "" {
		namespace = operator.Namespace
	}
	var list appsv1.DeploymentList
	if err := p.source.Client.List(ctx, &list, client.InNamespace(namespace)); err != nil {
		return "", errors.New(gather.Why(err))
	}
	for _, d := range list.Items {
		for _, container := range d.Spec.Template.Spec.Containers {
			if jobs.IsOperator(d.Spec.Template.Labels) && container.Name == operatorContainer {
				return container.Image, nil
			}
		}
	}
	return "", errors.New("the operator is not installed in namespace " + namespace)
}

// operatorContainer is the operator's own container, as opposed to injected ones (config/manager).
const operatorContainer = "manager"

// platformChoosesIDs reports whether this is OpenShift, which assigns user IDs to Pods.
func (p *plugin) platformChoosesIDs(ctx context.Context) bool {
	core, err := p.source.Core()
	if err != nil {
		return false
	}
	_, err = core.Get().AbsPath("/apis/security.openshift.io").DoRaw(ctx)
	return err == nil
}
