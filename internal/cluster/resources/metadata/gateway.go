package metadata

import (
	"slices"
	"strconv"

	"github.com/quorate/quorate/api/v1alpha1"
)

// FlagGateway turns on etcd's JSON gateway.
const FlagGateway = "enable-grpc-gateway"

// HasGateway reports whether the spec enables the JSON gateway.
func HasGateway(c *v1alpha1.EtcdCluster) bool {
	return c.Spec.Etcd != nil && slices.ContainsFunc(c.Spec.Etcd.ExtraArgs, func(arg v1alpha1.ExtraArg) bool {
		on, _ := strconv.ParseBool(arg.Value)
		return arg.Name == FlagGateway && on
	})
}
