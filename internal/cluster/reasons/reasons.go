// Package reasons says what the reasons of an EtcdCluster's conditions mean for people. The operator chooses by it whom
// it warns, and whatever shows a cluster whether anybody has to act.
package reasons

import (
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
)

// Meaning of a condition's reason for people.
type Meaning struct {
	// NeedsPerson: nothing goes on until a person does something.
	NeedsPerson bool
	// Passes is how long it may end by itself before it does, because GitOps applies objects in any order.
	Passes time.Duration
	// Degrades: a member, its data or its volume is in trouble, so the cluster counts as Degraded.
	Degrades bool
	// Asked: the user asked for it, so nobody is warned.
	Asked bool
	// Works: the operator is changing the cluster.
	Works bool
}

// Of is what a reason means. One that is not known, as of a newer operator, means nothing in particular.
func Of(reason string) Meaning { return meanings[reason] }

// meanings has a line for every reason of the API.
var meanings = map[string]Meaning{
	v1alpha1.ReasonNone:                {},
	v1alpha1.ReasonAsSpecified:         {},
	v1alpha1.ReasonSingleMember:        {},
	v1alpha1.ReasonQuorate:             {},
	v1alpha1.ReasonQuorumLost:          {Degrades: true},
	v1alpha1.ReasonRecovering:          {Works: true},
	v1alpha1.ReasonRestoring:           {Asked: true, Works: true},
	v1alpha1.ReasonRestoreRefused:      {NeedsPerson: true},
	v1alpha1.ReasonAllMembersHealthy:   {},
	v1alpha1.ReasonMemberUnhealthy:     {},
	v1alpha1.ReasonAlarm:               {Degrades: true},
	v1alpha1.ReasonPaused:              {},
	v1alpha1.ReasonHibernating:         {Works: true},
	v1alpha1.ReasonHibernated:          {Asked: true},
	v1alpha1.ReasonWaking:              {Asked: true, Works: true},
	v1alpha1.ReasonBootstrapping:       {Works: true},
	v1alpha1.ReasonResuming:            {Works: true},
	v1alpha1.ReasonScalingUp:           {Works: true},
	v1alpha1.ReasonScalingDown:         {Works: true},
	v1alpha1.ReasonStartingMember:      {Works: true},
	v1alpha1.ReasonReplacingMember:     {Degrades: true, Works: true},
	v1alpha1.ReasonMovingMember:        {Works: true},
	v1alpha1.ReasonMemberLost:          {NeedsPerson: true, Degrades: true},
	v1alpha1.ReasonMovingLeader:        {Works: true},
	v1alpha1.ReasonWaiting:             {},
	v1alpha1.ReasonInvalidSpec:         {NeedsPerson: true},
	v1alpha1.ReasonOwnershipConflict:   {NeedsPerson: true, Passes: applied},
	v1alpha1.ReasonWrongClusterID:      {NeedsPerson: true, Degrades: true},
	v1alpha1.ReasonUnmanagedMember:     {NeedsPerson: true},
	v1alpha1.ReasonRollingOut:          {Works: true},
	v1alpha1.ReasonResizing:            {Works: true},
	v1alpha1.ReasonUpgrading:           {Works: true},
	v1alpha1.ReasonDowngrading:         {Works: true},
	v1alpha1.ReasonVersionRefused:      {NeedsPerson: true},
	v1alpha1.ReasonVolumeWiped:         {NeedsPerson: true, Degrades: true},
	v1alpha1.ReasonDeleting:            {},
	v1alpha1.ReasonObservationFailed:   {},
	v1alpha1.ReasonCertificatesValid:   {},
	v1alpha1.ReasonCertificateProblem:  {NeedsPerson: true, Passes: applied},
	v1alpha1.ReasonCertificateExpired:  {},
	v1alpha1.ReasonCertificateRenewing: {Works: true},
	v1alpha1.ReasonRotatingCA:          {Works: true},
	v1alpha1.ReasonAuthRequired:        {NeedsPerson: true},
	v1alpha1.ReasonAuthChanging:        {Works: true},
	v1alpha1.ReasonAuthChangeRefused:   {},
	v1alpha1.ReasonActionFailed:        {NeedsPerson: true},
	v1alpha1.ReasonVolumeGrowing:       {Works: true},
	v1alpha1.ReasonVolumeGrowthRefused: {NeedsPerson: true, Degrades: true},
	v1alpha1.ReasonVolumeFull:          {NeedsPerson: true, Degrades: true},
	v1alpha1.ReasonDefragmenting:       {Works: true},
}
