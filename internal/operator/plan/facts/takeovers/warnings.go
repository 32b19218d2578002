package takeovers

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/sizing"
)

// maxWarning is within the CRD's limit for the message of a warning.
const maxWarning = 2000

// TrialWarnings compares the etcd cluster that is taken over (the source) with this cluster, and returns what may fail,
// depending on how clients use it.
func TrialWarnings(c *state.Cluster, t *state.TrialCopy) []v1alpha1.TakeOverWarning {
	var all []v1alpha1.TakeOverWarning
	for _, check := range []struct {
		reason  string
		message func(*state.Cluster, *state.TrialCopy) string
	}{
		{"PermissionChecksOff", permissionsWarning},
		{"EgressPolicy", egressWarning},
		{"IngressPolicy", ingressWarning},
		{"NoNetworkPolicy", noPolicyWarning},
		{"OtherScheme", schemeWarning},
		{"OtherCA", caWarning},
		{"CertificateNames", certificateNamesWarning},
		{"AdvertisedURLs", advertisedURLsWarning},
		{"ShortLease", leaseWarning},
		{"SmallerQuota", quotaWarning},
		{"ManagedService", managedServicesWarning},
		{"OwnedBySource", objectsOwnedBySourceWarning},
		{"NotCompared", notComparedWarning},
	} {
		if message := check.message(c, t); message != "" {
			all = append(all, v1alpha1.TakeOverWarning{Reason: check.reason, Message: state.Truncate(message, maxWarning)})
		}
	}
	return all
}

// WarningsInBrief returns a clause that lists the reasons of TrialWarnings, to append to a sentence; empty without
// warnings.
func WarningsInBrief(c *state.Cluster, t *state.TrialCopy) string {
	var names []string
	for _, w := range TrialWarnings(c, t) {
		names = append(names, w.Reason)
	}
	if len(names) == 0 {
		return ""
	}
	return ", and status.takeOver.warnings lists what clients may notice: " + strings.Join(names, ", ")
}

func permissionsWarning(_ *state.Cluster, t *state.TrialCopy) string {
	if !alarmDisablesPermissionChecks(t) {
		return ""
	}
	return fmt.Sprintf("The fence turns off the permission checks of etcd %s: during the pause, any user can change "+
		"users and roles, and become root. Upgrade the source to %s first, unless you trust all of its users.", t.Version,
		releases.AlarmSkipsPermissions.FixedIn["3.5"])
}

func egressWarning(c *state.Cluster, _ *state.TrialCopy) string {
	names := SourceOf(c).Policies.Egress
	if len(names) == 0 {
		return ""
	}
	return fmt.Sprintf("Applications lose etcd at the switch, unless you first allow their egress to port %d of Pods "+
		"with the label %s=%s. These NetworkPolicies allow only the source: %s.", metadata.ClientPort,
		metadata.LabelCluster, c.Object.Name, strings.Join(names, ", "))
}

func ingressWarning(c *state.Cluster, _ *state.TrialCopy) string {
	names := SourceOf(c).Policies.Ingress
	if len(names) == 0 {
		return ""
	}
	return "List the applications in spec.networkPolicy.clients first. Otherwise, only what these NetworkPolicies " +
		"allow can reach the members after the switch: " + strings.Join(names, ", ") + "."
}

func noPolicyWarning(c *state.Cluster, _ *state.TrialCopy) string {
	if !SourceOf(c).Policies.LeaveMembersOpen {
		return ""
	}
	return "NetworkPolicies restrict who can connect to the source, but any Pod could connect to the members. List " +
		"the applications in spec.networkPolicy.clients first."
}

// sourceUsesTLS reports whether the etcd cluster that is taken over is reached over https.
func sourceUsesTLS(c *state.Cluster) bool {
	return strings.HasPrefix(c.Takeover().Restore.Adopt.Endpoints[0], "https:")
}

func schemeWarning(c *state.Cluster, _ *state.TrialCopy) string {
	switch tls := metadata.WantsTLS(c.Object); {
	case sourceUsesTLS(c) && !tls:
		return "The source's clients use https, which this cluster does not serve with tls.mode Disabled."
	case !sourceUsesTLS(c) && tls && !metadata.AcceptsPlainClients(c.Object):
		return "The source's clients use http, which this cluster rejects unless you set tls.plainClients."
	}
	return ""
}

func caWarning(c *state.Cluster, t *state.TrialCopy) string {
	if !sourceUsesTLS(c) || c.TLS == nil {
		return ""
	}
	ours := c.TLS.Client.Signer.Certificates
	shared := slices.ContainsFunc(t.Issuers, func(ca string) bool { return slices.Contains(ours, ca) })
	if shared || (!c.TLS.Managed && (len(t.Issuers) == 0 || len(ours) == 0)) {
		return ""
	}
	return "This cluster's CA is not the source's, so clients fail until they use the files in Secret " +
		certs.ClientSecretName(c.Object.Name) + ". To keep their files, issue its certificates from the source's CA."
}

func certificateNamesWarning(c *state.Cluster, t *state.TrialCopy) string {
	carried, others := hostsMissingFromCertificate(c, t)
	if len(carried)+len(others) == 0 {
		return ""
	}
	return "Only the source's server certificate is valid for " + JoinTruncated(slices.Concat(carried, others)) + ". If " +
		"clients will reach this cluster by one of these, add it to tls.extraSANs, and to a certificate that you issue."
}

func advertisedURLsWarning(c *state.Cluster, t *state.TrialCopy) string {
	carried := func(address string) bool { return certs.Carries(c.Object, hostOf(address)) }
	if len(t.Advertised) == 0 || slices.ContainsFunc(t.Advertised, carried) {
		return ""
	}
	return "None of the URLs that the source advertises is in clientService.aliases or clientService.podNames: " +
		JoinTruncated(t.Advertised) + ". Clients that discover members, such as etcd's Go client with AutoSyncInterval, " +
		"must be restarted after the takeover."
}

func leaseWarning(c *state.Cluster, t *state.TrialCopy) string {
	lease := time.Duration(t.ShortestLease) * time.Second
	if lease == 0 || lease > max(c.MaxPause(), ExpectedWritePause(t)) {
		return ""
	}
	return fmt.Sprintf("The shortest lease has a TTL of %s. The pause should take %s, but maxPause allows %s, so its "+
		"holder may give it up.", lease, ExpectedWritePause(t), c.MaxPause())
}

func quotaWarning(c *state.Cluster, t *state.TrialCopy) string {
	quota := sizing.WantedQuota(c)
	used := state.Percent(t.Size, quota)
	if quota >= t.Quota && used < sizing.HighPercent {
		return ""
	}
	before := ""
	if t.Quota > 0 {
		before = ", and the source's is " + state.FormatBytes(t.Quota)
	}
	return fmt.Sprintf("This cluster's quota is %s%s. The database has %s, which is %d%% of the new quota. For more, "+
		"increase storage.size or etcd.quotaBackendBytes.", state.FormatBytes(quota), before, state.FormatBytes(t.Size), used)
}

// describeObjectsByManagingTool groups objects into phrases such as "Service a, Service b (Helm release shop)".
func describeObjectsByManagingTool(objects []state.ToolManagedObject) string {
	var tools []string
	managed := map[string][]string{}
	for _, o := range objects {
		if managed[o.By] == nil {
			tools = append(tools, o.By)
		}
		managed[o.By] = append(managed[o.By], o.Object)
	}
	for i, tool := range tools {
		tools[i] = strings.Join(managed[tool], ", ") + " (" + tool + ")"
	}
	return strings.Join(tools, "; ")
}

func managedServicesWarning(c *state.Cluster, _ *state.TrialCopy) string {
	services := SourceOf(c).Services
	if len(services) == 0 {
		return ""
	}
	return "Another tool manages " + describeObjectsByManagingTool(services) +
		". It may start the source again, and lead " +
		"clients back to it, unless the plugin's adopt command stops a StatefulSet of Helm or Argo CD. Otherwise, " +
		"keep it from reconciling the source until you have removed the source from it."
}

func objectsOwnedBySourceWarning(c *state.Cluster, _ *state.TrialCopy) string {
	needs := SourceOf(c).Needs
	if len(needs) == 0 {
		return ""
	}
	return "The spec needs objects that may be deleted together with the source: " +
		describeObjectsByManagingTool(needs) + ". Use " +
		"copies of your own, or make sure that they are kept."
}

func notComparedWarning(c *state.Cluster, t *state.TrialCopy) string {
	var gaps []string
	if len(t.Advertised) > 0 && t.Quota == 0 { // a trial of format 4 has neither
		gaps = append(gaps, "the source's quota, because its metrics cannot be read")
	}
	if t.Omitted > 0 {
		gaps = append(gaps, fmt.Sprintf("%d of the source's certificate names and URLs, because it has too many", t.Omitted))
	}
	if unknown := SourceOf(c).Policies.Unknown; unknown != "" {
		gaps = append(gaps, unknown)
	}
	if len(gaps) == 0 {
		return ""
	}
	return "The trial could not compare " + strings.Join(gaps, ", or ") + "."
}
