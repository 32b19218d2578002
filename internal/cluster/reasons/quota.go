package reasons

import (
	"regexp"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/validation"
)

// QuotaUse is what the API server says about a ResourceQuota that has refused an object.
type QuotaUse struct {
	Name string
	// Exceeded has the resources that are used up.
	Exceeded []ResourceUse
}

// ResourceUse is one resource of a quota. Requested is what the refused object needs.
type ResourceUse struct {
	Name                   string
	Requested, Used, Limit int64
}

// quotaEntry matches an entry of a list such as "persistentvolumeclaims=1,requests.storage=8Gi". A webhook can answer
// with any text, so it admits no quantity that is expensive to parse.
var quotaEntry = regexp.MustCompile(`([\w./-]+)=(\d{1,15}(?:[KMGT]i|[kMGTm])?)(?:,|$)`)

// parseQuotaUse reads the three lists of an error. It leaves out a resource that one of them lacks.
func parseQuotaUse(name, requested, used, limited string) *QuotaUse {
	use := &QuotaUse{Name: name}
	if len(validation.IsDNS1123Subdomain(name)) > 0 {
		return use // the name becomes part of a command
	}
	requests, uses, limits := parseAmounts(requested), parseAmounts(used), parseAmounts(limited)
	for _, entry := range quotaEntry.FindAllStringSubmatch(requested, -1) {
		r := ResourceUse{Name: entry[1], Requested: requests[entry[1]]}
		var hasUsed, hasLimit bool
		r.Used, hasUsed = uses[r.Name]
		r.Limit, hasLimit = limits[r.Name]
		if hasUsed && hasLimit {
			use.Exceeded = append(use.Exceeded, r)
		}
	}
	return use
}

func parseAmounts(list string) map[string]int64 {
	amounts := map[string]int64{}
	for _, entry := range quotaEntry.FindAllStringSubmatch(list, -1) {
		if amount, err := resource.ParseQuantity(entry[2]); err == nil {
			amounts[entry[1]] = amount.Value()
		}
	}
	return amounts
}
