//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// injectSidecar adds a container that never exits to the Pods of Jobs. It has the namespace, and the etcd image.
const injectSidecar = `apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: %[1]s}
spec:
  reinvocationPolicy: Never
  matchConstraints:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %[1]s}}
    objectSelector: {matchExpressions: [{key: job-name, operator: Exists}]}
    resourceRules: [{apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [CREATE]}]
  mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: >-
          [JSONPatch{op: "add", path: "/spec/containers/0", value: Object.spec.containers{
            name: "mesh", image: "%[2]s", command: ["etcd", "gateway", "start"],
            securityContext: Object.spec.containers.securityContext{
              allowPrivilegeEscalation: false,
              capabilities: Object.spec.containers.securityContext.capabilities{drop: ["ALL"]}}}}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: %[1]s}
spec: {policyName: %[1]s}
`

func TestBackups_SidecarBlocksNoJob(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	c := w.create("demo", spec(1))
	c.ready()
	w.atLast("remove the admission policy", func(ctx context.Context) error {
		_, err := w.Run(ctx, w.Kubectl("delete", "mutatingadmissionpolicy,mutatingadmissionpolicybinding", w.namespace)...)
		return err
	})
	w.applyText(fmt.Sprintf(injectSidecar, w.namespace, c.pod("demo-0").Spec.Containers[0].Image))
	w.archive("demo", w.archiveVolume(), nil)
	w.backup("first")
	w.backup("second")
	w.runRestoreTest("demo")
	if started := w.kubectl("get", "events", "--field-selector=involvedObject.fieldPath=spec.containers{mesh},reason=Started",
		"--output=name"); started == "" {
		t.Error("no sidecar has started")
	}
	w.eventually("waiting until no Job is active", settle, func(ctx context.Context) string {
		var jobs batchv1.JobList
		w.must(w.Client.List(ctx, &jobs, client.InNamespace(w.namespace)))
		for _, job := range jobs.Items {
			if job.Status.Active > 0 {
				return job.Name + " is"
			}
		}
		return ""
	})
	w.archiveIs("demo", v1alpha1.ConditionProven)
}
