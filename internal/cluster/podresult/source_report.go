package podresult

import "time"

// SourceReport describes a copy of the running etcd that spec.adopt names.
type SourceReport struct {
	ClusterID uint64 `json:"clusterID"`
	Version   string `json:"version"`
	// Size of the database in bytes.
	Size int64 `json:"size"`
	// Revision and AuthRevision are the copy's revisions of keys and of users.
	Revision     int64  `json:"revision"`
	AuthRevision uint64 `json:"authRevision"`
	// Authentication reports whether the copied etcd has authentication enabled.
	Authentication bool `json:"authentication,omitempty"`
	// ShortestLease is the shortest TTL of any lease in seconds, or 0 if there are no leases.
	ShortestLease int64          `json:"shortestLease,omitempty"`
	Members       []SourceMember `json:"members"`
	// Took is the time from the start of the download until the data directory was on disk.
	Took time.Duration `json:"took"`
	// Fenced reports whether the copy was taken while the source's writes were stopped by the takeover's alarm, the fence.
	// Otherwise it was a trial, and no data was kept.
	Fenced bool `json:"fenced,omitempty"`
	// FencedAt is when the attempt that made the copy raised the alarm that stops writes to the copied etcd (the fence).
	// An earlier attempt may have raised the alarm before.
	FencedAt time.Time `json:"fencedAt,omitzero"`
	// Unreached are the indexes of the endpoints in spec.adopt at which the copied etcd did not respond. Only a trial copy
	// fills them in.
	Unreached []int `json:"unreached,omitempty"`
	// ClientVisibleSettings is only filled in by a trial copy.
	ClientVisibleSettings
}

// MemberURLs returns the members' own URLs, as far as they have one. The report may be nil.
func (s *SourceReport) MemberURLs() []string {
	if s == nil {
		return nil
	}
	var urls []string
	for _, m := range s.Members {
		if m.URL != "" {
			urls = append(urls, m.URL)
		}
	}
	return urls
}

// ClientVisibleSettings describes what the clients of the etcd that is being taken over may rely on. Zero values are
// unknown, as in records of format 4.
type ClientVisibleSettings struct {
	// LargestValue is the size in bytes of the largest value with its key, in any revision that the copied etcd has kept.
	LargestValue int64 `json:"largestValue,omitempty"`
	// Quota is the database quota of the copied etcd, in bytes.
	Quota int64 `json:"quota,omitempty"`
	// Hosts are the DNS names and IP addresses in the copied etcd's server certificate, and Issuers the fingerprints of
	// the CAs that the certificate was verified with.
	Hosts   []string `json:"hosts,omitempty"`
	Issuers []string `json:"issuers,omitempty"`
	// Advertised are the client URLs in the copied etcd's member list.
	Advertised []string `json:"advertised,omitempty"`
	// Unresolved reports whether DNS did not know the name that the operator published for the trial; see Alias.DNSProbe.
	Unresolved bool `json:"unresolved,omitempty"`
	// Omitted counts the hosts and URLs that did not fit into the report.
	Omitted int `json:"omitted,omitempty"`
}

// SourceMember is a member of the etcd that spec.adopt names.
type SourceMember struct {
	Name string `json:"name"`
	// URL leads to this member and to no other. It is empty if the member answered at no such URL.
	URL string `json:"url,omitempty"`
}
