package importer

import (
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	nodev1 "k8s.io/api/node/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// Object is a Kubernetes object.
type Object interface {
	metav1.Object
	runtime.Object
}

// Shared returns the classes that the new cluster would use like the source, as empty objects with their names. The
// keys are phrases such as "StorageClass fast".
func (s Source) Shared() map[string]Object {
	shared := map[string]Object{}
	add := func(kind, name string, obj Object) {
		obj.SetName(name)
		if name != "" {
			shared[kind+" "+name] = obj
		}
	}
	if template := s.pvcTemplate(); template != nil {
		add("StorageClass", ptr.Deref(template.Spec.StorageClassName, ""), &storagev1.StorageClass{})
	}
	pod := s.StatefulSet.Spec.Template.Spec
	add("PriorityClass", pod.PriorityClassName, &schedulingv1.PriorityClass{})
	add("RuntimeClass", ptr.Deref(pod.RuntimeClassName, ""), &nodev1.RuntimeClass{})
	return shared
}

// OperatorWarning says how to take a Pod or a StatefulSet away from the operator that controls it. It is empty if none
// does.
func OperatorWarning(kind string, obj metav1.Object) string {
	owner := metav1.GetControllerOf(obj)
	if owner == nil || owner.APIVersion == corev1.SchemeGroupVersion.String() { // a Node controls a static Pod
		return ""
	}
	return fmt.Sprintf("%s %s is managed by %s, which would start it again. Detach the source from that operator "+
		"before the takeover. %s.", kind, obj.GetName(), metadata.ManagerOf(obj).Name, reasons.DetachSteps)
}

// owners warns of the tools that manage the source, and of what they delete together with it.
func (t *translation) owners() {
	tools := []string{metadata.ManagerOf(t.StatefulSet).Name}
	if len(t.Pods) > 0 {
		t.warnings = append(t.warnings, controllerWarnings(t.Pods)...)
		t.skip("The Pods' labels and annotations: with them, the source's operator could take the new members for its own.")
	} else if warning := OperatorWarning("StatefulSet", t.StatefulSet); warning != "" {
		t.warn("%s", warning)
	}
	for _, svc := range t.ClientServices() {
		tool := metadata.ManagerOf(&svc)
		if tools = append(tools, tool.Name); tool.Name != "" {
			t.comment("spec.clientService.aliases", "Service %s is managed by %s.", svc.Name, tool.Name)
		}
	}
	for _, object := range slices.Sorted(maps.Keys(t.Managers)) {
		if tool := t.Managers[object]; tool != "" && slices.Contains(tools, tool) {
			t.warn("The new members need %s, which belongs to %s and may be deleted together with the source. Create a "+
				"copy under another name, and use that here.", object, tool)
		}
	}
	// A list would look complete, but the Pods do not show which Secret has the CA's key.
	if t.cluster.Spec.Adopt.ClientSecret != nil {
		t.warn("Removing the source may delete every Secret that was installed with it, also those that its Pods do " +
			"not mount. First copy the passwords, certificates and CA keys that clients or the new cluster need.")
	}
}
