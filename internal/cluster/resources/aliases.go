package resources

import "k8s.io/apimachinery/pkg/util/intstr"

// AliasTarget returns the selector and target port with which any Service leads to the cluster's ready voters.
func AliasTarget(cluster string) (selector map[string]string, targetPort intstr.IntOrString) {
	return VoterSelector(cluster), intstr.FromString(ClientPortName)
}
