package resources

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/network"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
	"github.com/quorate/quorate/internal/cluster/state"
)

// longest is a name as the API server admits for an EtcdCluster, an EtcdArchive and an EtcdBackup.
var longest = "payments-production-" + strings.Repeat("x", 25)

// longestName is what Kubernetes admits for kinds whose names become labels or DNS labels, or get something added.
var longestName = map[string]int{
	"Service": validation.DNS1035LabelMaxLength, "Job": validation.LabelValueMaxLength, "CronJob": jobs.MaxCronJobName,
}

func TestLongNames_AllObjectsAreValid(t *testing.T) {
	c := spectest.Observed(spectest.Cluster(func(c *v1alpha1.EtcdCluster) { c.Name, c.Spec.NetworkPolicy = longest, &v1alpha1.NetworkPolicySpec{} }))
	a, b := spectest.Archive(), &v1alpha1.EtcdBackup{}
	a.Name, a.Spec.ClusterName, b.Name = longest, longest, longest
	scheduled := a.DeepCopy()
	scheduled.Spec.Snapshots = &v1alpha1.ArchiveSnapshots{Schedule: "@daily"}
	keeper := jobs.ArchiveKeeper(c.Object, c.PodSettings, a, nil)
	objects := append(ofLongCluster(t, c), jobs.Archiver(c.Object, c.PodSettings, a), keeper, jobs.FirstSnapshot(scheduled, jobs.ArchiveKeeper(c.Object, c.PodSettings, scheduled, nil)),
		jobs.BackupJob(c.Object, c.PodSettings, a, b))
	for _, obj := range objects {
		kind := reflect.TypeOf(obj).Elem().Name()
		most, limited := longestName[kind]
		if !limited {
			most = validation.DNS1123SubdomainMaxLength
		}
		problems := validation.IsDNS1123Subdomain(obj.GetName())
		if len(obj.GetName()) > most {
			problems = append(problems, fmt.Sprintf("%d characters, and %d are admitted", len(obj.GetName()), most))
		}
		for _, value := range obj.GetLabels() {
			problems = append(problems, validation.IsValidLabelValue(value)...)
		}
		for _, value := range podLabels(obj) {
			problems = append(problems, validation.IsValidLabelValue(value)...)
		}
		if len(problems) > 0 {
			t.Errorf("%s %s is refused: %s", kind, obj.GetName(), strings.Join(problems, ", "))
		}
	}
}

// ofLongCluster are the objects of a cluster, with a slot of two digits.
func ofLongCluster(t *testing.T, c *state.Cluster) []client.Object {
	t.Helper()
	latch := records.NewLatch(c.Object, 1, spectest.Token, 3, "3.6.16")
	i := records.LatchMembers(c.Object, latch)[0]
	i.Slot = 10
	restored := state.Reseed{
		Size: 1, To: spectest.Token, Restore: &state.Restore{ID: "0123456789abcdef"},
	}
	record, err := records.ReseedRecord(c.Object, restored)
	if err != nil {
		t.Fatal(err)
	}
	objects := []client.Object{
		network.PeerService(c.Object), network.ClientService(c.Object), network.MemberService(c.Object, i.Slot), network.PDB(c.Object, 2),
		network.NetworkPolicy(c.Object, ""), records.Latch(c.Object, latch), record, member.Volume(c.Object, i), member.Pod(c.Object, i, state.Start{}),
		jobs.SeedPod(c, restored), jobs.InspectionPod(c, metadata.VolumeName(c.Object.Name, i.Slot, 1), "uid", ""),
	}
	for _, name := range []string{
		certs.TrustNameOfHashes(c.Object.Name, "peer", "client", "name"), certs.CAName(c.Object.Name, state.ClientSide),
		certs.CertificateSecretName(c.Object.Name, state.OperatorCertificate), certs.ClientSecretName(c.Object.Name),
	} {
		objects = append(objects, &corev1.Secret{Name: name})
	}
	return objects
}

// podLabels are those of the Pods that an object makes.
func podLabels(obj client.Object) map[string]string {
	switch o := obj.(type) {
	case *appsv1.Deployment:
		return o.Spec.Template.Labels
	case *batchv1.Job:
		return o.Spec.Template.Labels
	case *batchv1.CronJob:
		return o.Spec.JobTemplate.Spec.Template.Labels
	default:
		return nil
	}
}

// One archive's name may be another's plus a suffix.
func TestArchiveKeeperName_Unique(t *testing.T) {
	for _, tc := range []struct{ archive, want string }{
		{"demo", "demo-archive-keeper"},
		{longest[:37], longest[:37] + "-archive-keeper"},
		{longest[:38], longest[:38] + "-keep"},
	} {
		if got := jobs.ArchiveKeeperName(tc.archive); got != tc.want {
			t.Errorf("the keeper of %s is %s, want %s", tc.archive, got, tc.want)
		}
	}
	for _, longer := range []string{"-archive", "-archive-keeper", "-keep"} {
		short := longest[:45-len(longer)]
		if jobs.ArchiveKeeperName(short) == jobs.ArchiveKeeperName(short+longer) {
			t.Errorf("%s and %s share the keeper %s", short, short+longer, jobs.ArchiveKeeperName(short))
		}
	}
}
