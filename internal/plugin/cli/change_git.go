package cli

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// deployTool is a tool that applies EtcdClusters from manifests.
type deployTool struct {
	name string
	// mark is a label or annotation, and manager the field manager, by which its objects are recognized.
	mark, manager string
	// manifest is where users change a field.
	manifest string
	// removesFields means that it reverts even a field that the manifest does not set.
	removesFields bool
}

// deployTools are in the order in which they are checked: the GitOps tools can also install a chart.
var deployTools = []deployTool{
	{name: "Argo CD", mark: "argocd.argoproj.io/tracking-id", manager: "argocd-controller", manifest: "Git"},
	{name: "Flux", mark: "kustomize.toolkit.fluxcd.io/name", manifest: "Git", removesFields: true},
	{name: "Flux", mark: "helm.toolkit.fluxcd.io/name", manifest: "the HelmRelease"},
	{name: "Helm", mark: "meta.helm.sh/release-name", manifest: "the chart"},
}

// undoCommands take back a field that a command has set.
var undoCommands = map[string]string{FieldPaused: "resume", FieldHibernated: "wake"}

func (t deployTool) manages(c *v1alpha1.EtcdCluster) bool {
	return c.Annotations[t.mark] != "" || c.Labels[t.mark] != "" || (t.manager != "" &&
		slices.ContainsFunc(c.ManagedFields, func(e metav1.ManagedFieldsEntry) bool { return e.Manager == t.manager }))
}

// appliedByHelm4 reports whether Helm uses server-side apply for the cluster. Helm then refuses to change a field that
// another program has set.
func appliedByHelm4(c *v1alpha1.EtcdCluster) bool {
	return slices.ContainsFunc(c.ManagedFields, func(e metav1.ManagedFieldsEntry) bool {
		return e.Manager == "helm" && e.Operation == metav1.ManagedFieldsOperationApply
	})
}

// WarnIfRestoreIsReverted says so if the tool that manages the cluster may revert spec.restore.
func (p *Plugin) WarnIfRestoreIsReverted(c *v1alpha1.EtcdCluster) {
	i := slices.IndexFunc(deployTools, func(t deployTool) bool { return t.manages(c) })
	if i < 0 {
		return
	}
	tool, when := deployTools[i], ""
	if !tool.removesFields {
		when = " if " + tool.manifest + " sets that field"
	}
	fmt.Fprintf(p.Err, "This EtcdCluster is managed by %s, which reverts spec.restore%s. A revert cancels the restore, "+
		"so suspend syncs and upgrades until the restore has finished.\n", tool.name, when)
}

// gitWarning says what the tool that manages the cluster does with an edit of the spec. It is empty if there is none.
func gitWarning(ch Change) string {
	i := slices.IndexFunc(deployTools, func(t deployTool) bool { return t.manages(ch.Cluster) })
	if i < 0 || len(ch.Spec) == 0 {
		return ""
	}
	tool, field := deployTools[i], slices.Min(slices.Collect(maps.Keys(ch.Spec)))
	text := "This EtcdCluster is managed by " + tool.name + ". "
	if tool.removesFields && ch.Spec[field] != nil {
		return text + "Make the change in " + tool.manifest + " too, or it will be reverted."
	}
	text += "The change stays, unless " + tool.manifest + " sets spec." + field + "."
	if appliedByHelm4(ch.Cluster) && ch.Spec[field] != nil {
		text += " If it sets another value, helm upgrade fails with a conflict until you add --force-conflicts."
	}
	if undo := undoCommands[field]; undo != "" && ch.Spec[field] != nil {
		text += " Removing the field there may not undo it. To undo it, run: " +
			strings.Join([]string{"kubectl quorate", undo, ch.Cluster.Name, "-n", ch.Cluster.Namespace}, " ")
	}
	return text
}
