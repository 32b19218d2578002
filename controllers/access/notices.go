package access

import (
	"cmp"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
)

// Limits of status.users in the CRD.
const (
	maxNotices       = 16
	maxNoticeMessage = 1024
)

// usersStatus returns status.users of the cluster. o.store, the users as read from etcd, may be outdated or nil.
func (o observation) usersStatus(enabled bool) *v1alpha1.UsersStatus {
	refused, withdrawn := o.refusedUserNotices(), o.unrevokedPermissionNotices()
	if !enabled {
		withdrawn = o.lingeringFullAccessNotices()
	}
	if len(refused)+len(withdrawn) == 0 {
		return nil
	}
	s := &v1alpha1.UsersStatus{Refused: truncateNotices(refused), Withdrawn: truncateNotices(withdrawn)}
	if len(refused) > 0 {
		s.RefusedCount = new(int32(len(refused)))
	}
	return s
}

// keepWithdrawnUsers copies into s the withdrawn users of an earlier status: those that keep access that the specs no
// longer give.
func keepWithdrawnUsers(s, earlier *v1alpha1.UsersStatus) *v1alpha1.UsersStatus {
	if earlier == nil || len(earlier.Withdrawn) == 0 {
		return s
	}
	s = cmp.Or(s, &v1alpha1.UsersStatus{})
	s.Withdrawn = earlier.Withdrawn
	return s
}

func truncateNotices(list []v1alpha1.UserNotice) []v1alpha1.UserNotice {
	list = list[:min(len(list), maxNotices)]
	for i := range list {
		list[i].Message = reasons.Shorten(list[i].Message, maxNoticeMessage)
	}
	return list
}

// refusedUserNotices lists the users that get less than they request. Those that have had a certificate come first, and
// those from namespaces that the cluster does not allow come last, so that no namespace can crowd out a running
// application.
func (o observation) refusedUserNotices() []v1alpha1.UserNotice {
	var list []v1alpha1.UserNotice
	rank := map[string]int{}
	for i := range o.users {
		u := &o.users[i]
		r := permissions.Refuse(o.cluster, u)
		if r == nil {
			continue
		}
		message := r.Text()
		if permissions.AllowanceOf(o.cluster, u.Namespace).Empty() {
			message, rank[namespacedName(u)] = permissions.DescribeStranger(u), 1
		}
		if u.Status.Issuer != nil {
			rank[namespacedName(u)] = -1
		}
		list = append(list, v1alpha1.UserNotice{Name: namespacedName(u), Reason: r.Reason, Message: message})
	}
	slices.SortFunc(list, func(a, b v1alpha1.UserNotice) int {
		return cmp.Or(cmp.Compare(rank[a.Name], rank[b.Name]), cmp.Compare(a.Name, b.Name))
	})
	return list
}

// lingeringFullAccessNotices lists the users whose full access was withdrawn, but whose certificates still give it,
// because authentication is disabled.
func (o observation) lingeringFullAccessNotices() []v1alpha1.UserNotice {
	do := "set spec.tls.caRotation to a new value"
	if certs.HasSource(o.cluster) {
		do = "give the client certificate issuer a new CA"
	}
	var list []v1alpha1.UserNotice
	for _, w := range o.rootSecretWithFullAccessUsers().Withdrawn {
		list = append(list, v1alpha1.UserNotice{
			Name: w.Name, Reason: v1alpha1.ReasonAuthenticationDisabled,
			Message: "without authentication, its certificate has full access until it expires. Set " +
				"spec.access.authentication to Enabled, or " + do,
		})
	}
	return list
}

// unrevokedPermissionNotices lists the users that have more permissions in etcd than the specs permit, because the
// operator cannot change them now.
func (o observation) unrevokedPermissionNotices() []v1alpha1.UserNotice {
	if o.store == nil {
		return nil
	}
	permitted := map[string]permissions.User{}
	for i := range o.users {
		permitted[permissions.Name(&o.users[i])] = permissions.Permitted(o.cluster, &o.users[i])
	}
	why := cmp.Or(o.whyCannotChangeUsers(), "status.waits shows the error")
	why = "the operator cannot update the users of the cluster: " + why
	if len(o.unapplied) > 0 {
		why = "the operator is still withdrawing access from other users"
	}
	var list []v1alpha1.UserNotice
	for _, name := range slices.DeleteFunc(o.store.Unwanted(nil), permissions.IsPasswordUser) {
		namespace, user, isEtcdUser := strings.Cut(name, ".")
		if has := o.store.User(name); isEtcdUser && !permitted[name].Includes(has) {
			list = append(list, v1alpha1.UserNotice{
				Name: namespace + "/" + user, Reason: reasons.UsersNotWritten.Reason,
				Message: "it keeps " + has.Summary() + ", because " + why,
			})
		}
	}
	return list
}
