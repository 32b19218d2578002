package v1alpha1

// InheritedMetadata is added to every object that the operator creates for the cluster, for example for label policies
// or cost reports. Existing objects are updated in place, without restarting members.
//
// The operator's own labels take precedence, as do podTemplate.metadata on Pods and clientService on the Service
// NAME-client.
type InheritedMetadata struct {
	// labels are labels to add.
	// +optional
	// +kubebuilder:validation:MaxProperties=32
	// +kubebuilder:validation:XValidation:rule="self.all(k, !k.startsWith('quorate.dev/') && !k.contains('.quorate.dev/'))",message="labels of quorate.dev are reserved for the operator: remove them"
	// +kubebuilder:validation:XValidation:rule="!('app.kubernetes.io/instance' in self || 'argocd.argoproj.io/instance' in self || 'applyset.kubernetes.io/part-of' in self)",message="other tools prune objects by the labels app.kubernetes.io/instance, argocd.argoproj.io/instance and applyset.kubernetes.io/part-of, and could delete the PVCs: remove these labels"
	Labels map[string]string `json:"labels,omitempty"`

	// annotations are annotations to add.
	// +optional
	// +kubebuilder:validation:MaxProperties=32
	// +kubebuilder:validation:XValidation:rule="self.all(k, !k.startsWith('quorate.dev/') && !k.contains('.quorate.dev/'))",message="annotations of quorate.dev are reserved for the operator: remove them"
	// +kubebuilder:validation:XValidation:rule="!('argocd.argoproj.io/tracking-id' in self)",message="Argo CD prunes objects by the annotation argocd.argoproj.io/tracking-id, and could delete the PVCs: remove this annotation"
	Annotations map[string]string `json:"annotations,omitempty"`
}
