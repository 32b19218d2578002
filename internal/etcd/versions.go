package etcd

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"net/http"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/httpclient"
)

// Versions holds the Client calls that an upgrade needs.
type Versions interface {
	// ClusterVersion returns the cluster's minor version, such as "3.6"; empty until etcd has decided it. etcd raises it
	// when every member, including learners, reports a later minor version, and lowers it only in a downgrade.
	ClusterVersion(ctx context.Context) (string, error)
	// OwnMembers returns this member's local member list, without consulting the others. A learner rejects the call.
	OwnMembers(ctx context.Context) (MemberList, error)
}

// ClusterVersion implements Versions.
func (c *memberClient) ClusterVersion(ctx context.Context) (string, error) {
	var versions struct {
		Cluster string `json:"etcdcluster"`
	}
	if err := c.getJSON(ctx, "/version", &versions); err != nil {
		return "", c.failed("version", err)
	}
	return minorNumber(versions.Cluster), nil
}

func (c *memberClient) getJSON(ctx context.Context, path string, into any) error {
	ctx, cancel := context.WithTimeout(ctx, StatusTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, c.url+path, nil)
	if err != nil {
		return err
	}
	response, err := c.http.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close() //nolint:errcheck // it was read
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("unexpected HTTP status %s", response.Status)
	}
	const enough = 1 << 20
	return json.NewDecoder(io.LimitReader(response.Body, enough)).Decode(into)
}

// minorNumber is "3.6" of "3.6.0"; empty for what is no version: etcd says "not_decided" until it has one.
func minorNumber(version string) string {
	if minor := releases.Minor(version); minor != version {
		return minor
	}
	return ""
}

// httpClient is used so rarely that no connection is kept.
func httpClient(t Target, credentials *tls.Config) (client *http.Client, url string) {
	transport := &http.Transport{DisableKeepAlives: true, MaxResponseHeaderBytes: httpclient.MaxHeaderBytes}
	address := cmp.Or(t.HTTPAddress, t.Address)
	if credentials == nil {
		return httpclient.New(transport), "http://" + address
	}
	transport.TLSClientConfig = credentials.Clone()
	transport.TLSClientConfig.ServerName = t.ServerName
	return httpclient.New(transport), "https://" + address
}

// OwnMembers implements Versions.
func (c *memberClient) OwnMembers(ctx context.Context) (MemberList, error) {
	ctx, cancel := c.begin(ctx, StatusTimeout)
	defer cancel()
	r, err := c.etcd.MemberList(ctx, clientv3.WithSerializable())
	if err != nil {
		return MemberList{}, c.failed("own member list", classify(err))
	}
	return memberList(r.Header.GetClusterId(), r.Members), nil
}

func memberList(cluster uint64, members []*etcdserverpb.Member) MemberList {
	list := MemberList{ClusterID: cluster, Members: make([]Member, 0, len(members))}
	for _, m := range members {
		list.Members = append(list.Members, Member{
			ID: m.ID, Name: m.Name, PeerURLs: m.PeerURLs, ClientURLs: m.ClientURLs, Learner: m.IsLearner,
		})
	}
	return list
}
