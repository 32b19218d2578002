package archiver

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// Members says how to reach whichever members the cluster has, so that no change of the membership needs a restart.
type Members struct {
	// Seeds are client URLs that outlast all members, such as the URL of a Service.
	Seeds []string
	// Endpoint and Metrics are the URLs of a member, with metadata.AnyMember in place of its name.
	Endpoint, Metrics string
}

// discoverMembers follows the list of voters. It keeps the previous list while etcd does not respond.
func (a *Archiver) discoverMembers(ctx context.Context, timeout time.Duration) {
	if a.Members == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	list, err := a.Client.MemberList(ctx)
	if err != nil {
		return
	}
	var endpoints, metrics []string
	for _, m := range list.Members {
		if !m.IsLearner && m.Name != "" {
			endpoints = append(endpoints, strings.Replace(a.Members.Endpoint, metadata.AnyMember, m.Name, 1))
			metrics = append(metrics, strings.Replace(a.Members.Metrics, metadata.AnyMember, m.Name, 1))
		}
	}
	if !slices.Equal(metrics, a.Metrics) {
		a.Log.Info("following the members", "endpoints", endpoints)
		a.Client.SetEndpoints(slices.Concat(a.Members.Seeds, endpoints)...)
		a.Metrics = metrics
	}
}
