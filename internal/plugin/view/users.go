package view

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources"
	"github.com/quorate/quorate/internal/cluster/rights"
)

// shownUsers is how many users the text has. A cluster may have a thousand.
const shownUsers = 10

// User is an EtcdUser of the cluster.
type User struct {
	// Name in etcd: NAMESPACE.NAME.
	Name string `json:"name"`
	// Rights are the requested permissions, such as "Read /shop/" or "all". They are in effect if Ready is true.
	Rights   []string `json:"rights"`
	Password bool     `json:"password,omitempty"`
	Ready    bool     `json:"ready"`
	// Message says why it is not ready.
	Message         string     `json:"message,omitempty"`
	CertificateEnds *time.Time `json:"certificateEnds,omitempty"`
}

// usersOf lists first those that are not ready.
func usersOf(k Known, c *v1alpha1.EtcdCluster) []User {
	var list []User
	for i := range k.Users {
		if of := resources.ClusterOfUser(&k.Users[i]); of.Namespace == c.Namespace && of.Name == c.Name {
			list = append(list, userOf(&k.Users[i]))
		}
	}
	rank := map[bool]int{true: 1}
	slices.SortFunc(list, func(a, b User) int {
		return cmp.Or(rank[a.Ready]-rank[b.Ready], strings.Compare(a.Name, b.Name))
	})
	return list
}

func userOf(obj *v1alpha1.EtcdUser) User {
	asked := rights.Asked(obj)
	u := User{Name: asked.Name, Password: obj.Spec.Password != nil}
	if asked.All {
		u.Rights = []string{"all"}
	}
	for _, r := range asked.Ranges {
		u.Rights = append(u.Rights, string(r.Access)+" "+r.Key)
	}
	if ends := obj.Status.CertificateExpires; ends != nil {
		u.CertificateEnds = &ends.Time
	}
	switch is := meta.FindStatusCondition(obj.Status.Conditions, v1alpha1.ConditionReady); {
	case is == nil || is.ObservedGeneration != obj.Generation:
		u.Message = "the operator has not reconciled it yet"
	case is.Status == metav1.ConditionTrue:
		u.Ready = true
	default:
		u.Message = is.Message
	}
	return u
}

func (c Cluster) writeUsers(b *strings.Builder, now time.Time, width int) {
	if c.Authentication || len(c.Users) > 0 {
		b.WriteString("\n")
	}
	if c.Authentication {
		b.WriteString("authentication is enabled\n")
	}
	if len(c.Users) == 0 {
		return
	}
	shown, yes := c.Users[:min(len(c.Users), shownUsers)], map[bool]string{true: "yes", false: "no"}
	table := tabwriter.NewWriter(b, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "USER\tREADY\tPASSWORD\tCERT EXPIRY\tPERMISSIONS")
	for _, u := range shown {
		certificate := "-"
		if u.CertificateEnds != nil {
			certificate = Age(u.CertificateEnds.Sub(now))
		}
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\n", u.Name, yes[u.Ready], yes[u.Password], certificate,
			Clean(strings.Join(u.Rights, ", ")))
	}
	_ = table.Flush() // a strings.Builder takes everything
	if more := len(c.Users) - len(shown); more > 0 {
		fmt.Fprintf(b, "  %d more with --output yaml\n", more)
	}
	for _, u := range shown {
		if !u.Ready {
			fold(b, "  "+u.Name+": ", u.Message, now, width)
		}
	}
}
