package access

import "github.com/quorate/quorate/api/v1alpha1"

// Obstacle is what prevents authentication from matching the spec.
//
// Deprecated: Ledger.Authentication returns it as a problem.
type Obstacle struct {
	What string
	// Do is the advice. It is empty if the obstacle clears by itself.
	Do string
}

// Standing is the authentication state of a cluster.
//
// Deprecated: Use the result of Ledger.Authentication.
type Standing struct {
	Enabled   bool
	ClusterID string
	Obstacle  Obstacle
	Failure   string
	Users     *v1alpha1.UsersStatus
}

// Standing returns the cluster's authentication state in its released form.
//
// Deprecated: Use Authentication.
func (l *Ledger) Standing(c *v1alpha1.EtcdCluster) Standing {
	a := l.Authentication(c)
	return Standing{a.Enabled, a.ClusterID, Obstacle{a.Problem.Message, a.Problem.Action.String()}, a.Failure, a.Users}
}
