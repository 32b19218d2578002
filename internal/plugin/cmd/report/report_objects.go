package report

import (
	"context"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/plugin/gather"
)

// objects adds all that belongs to the cluster, and what it stands on.
func (r reporter) objects(ctx context.Context) {
	here, labelled := client.InNamespace(r.namespace), client.MatchingLabels{metadata.LabelCluster: r.cluster}
	for _, list := range []client.ObjectList{
		&v1alpha1.EtcdClusterList{}, &v1alpha1.EtcdArchiveList{}, &v1alpha1.EtcdBackupList{}, &corev1.EventList{},
		&corev1.ResourceQuotaList{}, &corev1.LimitRangeList{},
	} {
		r.list(ctx, "objects", list, here)
	}
	for _, list := range []client.ObjectList{
		&corev1.PodList{}, &corev1.PersistentVolumeClaimList{}, &corev1.ServiceList{}, &corev1.ConfigMapList{},
		&policyv1.PodDisruptionBudgetList{}, &networkingv1.NetworkPolicyList{},
	} {
		r.list(ctx, "objects", list, here, labelled)
	}
	r.list(ctx, "objects/placeholders", &corev1.PodList{}, here,
		client.MatchingLabels(metadata.PlaceholderSelector(r.cluster)))
	for _, list := range []client.ObjectList{&corev1.NodeList{}, &storagev1.StorageClassList{}} {
		r.list(ctx, "objects", list)
	}
}

// backups adds the workloads of the cluster's archives, and their logs. They have a label of their own, because the
// members' anti-affinity would apply to Pods with the cluster's.
func (r reporter) backups(ctx context.Context) {
	here, labelled := client.InNamespace(r.namespace), client.MatchingLabels{jobs.LabelArchived: r.cluster}
	var pods corev1.PodList
	for _, list := range []client.ObjectList{
		&pods, &appsv1.DeploymentList{}, &batchv1.CronJobList{}, &batchv1.JobList{},
	} {
		r.list(ctx, "objects/backups", list, here, labelled)
	}
	r.bundle.flush() // which fills pods
	for i, pod := range pods.Items {
		if pod.Labels[metadata.LabelCluster] != r.cluster { // the others are among the cluster's Pods
			r.logs(ctx, &pods.Items[i], keepAll)
		}
	}
}

// list begins to read the objects of one kind, and queues them as one file.
func (r reporter) list(ctx context.Context, folder string, list client.ObjectList, options ...client.ListOption) {
	await := gather.Start(func() (client.ObjectList, error) { return list, r.Source.Client.List(ctx, list, options...) })
	r.bundle.queue = append(r.bundle.queue, func() { r.addList(folder, await) })
}

func (r reporter) addList(folder string, await func() (client.ObjectList, error)) {
	list, err := await()
	kind, _ := apiutil.GVKForObject(list, r.Source.Client.Scheme()) // List reports an unknown kind
	name := folder + "/" + strings.ToLower(strings.TrimSuffix(kind.Kind, "List")) + ".yaml"
	if err != nil {
		r.bundle.addOr(name, nil, err)
		return
	}
	var text strings.Builder
	err = meta.EachListItem(list, func(item runtime.Object) error {
		if object, ok := item.(client.Object); ok {
			object.SetManagedFields(nil)
		}
		part, err := r.bundle.marshal(item)
		text.WriteString("---\n" + string(part))
		return err
	})
	if text.Len() > 0 || err != nil {
		r.bundle.addOr(name, []byte(text.String()), err)
	}
}

// secrets adds information about Secrets without revealing secret data.
func (r reporter) secrets(ctx context.Context) {
	var list corev1.SecretList
	err := r.Source.Client.List(ctx, &list, client.InNamespace(r.namespace),
		client.MatchingLabels{metadata.LabelCluster: r.cluster})
	var text strings.Builder
	for _, secret := range list.Items {
		fmt.Fprintf(&text, "%s  type %s\n", secret.Name, secret.Type)
		for _, key := range slices.Sorted(maps.Keys(secret.Data)) {
			fmt.Fprintf(&text, "  %s: %d bytes\n", key, len(secret.Data[key]))
			describeCertificates(&text, secret.Data[key])
		}
	}
	r.bundle.addOr("secrets.txt", []byte(text.String()), err)
}

func describeCertificates(text *strings.Builder, content []byte) {
	for block, rest := pem.Decode(content); block != nil; block, rest = pem.Decode(rest) {
		if block.Type != "CERTIFICATE" {
			continue
		}
		certificate, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			fmt.Fprintf(text, "    a certificate that cannot be read: %v\n", err)
			continue
		}
		fmt.Fprintf(text, "    %s, signed by %s, from %s to %s, for %s %v\n", certificate.Subject, certificate.Issuer,
			certificate.NotBefore.Format(time.RFC3339), certificate.NotAfter.Format(time.RFC3339),
			strings.Join(certificate.DNSNames, " "), certificate.IPAddresses)
	}
}
