package plan_test

import (
	"testing"
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/steps"
)

// A rotation of the client CA updates the Secrets of EtcdUsers before their new content is needed.
func TestCertificates_CARotation_WaitsForEtcdUsers(t *testing.T) {
	client, everybody := state.ClientSide, "all members and clients trust the new CA"
	current := load(introduced(client))
	users := func(list ...state.User) func(*state.Cluster) { return func(c *state.Cluster) { c.TLS.Users = list } }
	written := func(name, holds string, after time.Duration) state.User {
		return state.User{Name: name, Holds: holds, Since: statetest.Now.Add(after)}
	}
	behind := written("web/dns", "former", 0)
	many := make([]state.User, 7)
	for i := range many {
		many[i] = written("web/"+string(rune('a'+i)), "former", 0)
	}
	scenarios{
		"even if the user confirms that clients have reloaded": {
			cluster: introduced(client).With(loaded(current)).With(users(behind)), wake: 5 * time.Second,
			pending: []string{"RotatingCA: client | web/dns"},
		},
		"even if the clients' grace period is over": {
			cluster: introduced(client).Later(24 * time.Hour).With(users(behind, written("web/b", current, 0))),
			pending: []string{"RotatingCA: client | web/dns"},
		},
		"a long list of users is abbreviated": {
			cluster: introduced(client).With(users(many...)),
			pending: []string{"RotatingCA: client | web/a | web/b | web/c | 4"},
		},
		"the grace period counts from the last update": {
			cluster: introduced(client).Later(24 * time.Hour).With(users(written("web/dns", current, time.Hour))),
			wake:    time.Hour, mustLoad: current,
			pending: []string{"RotatingCA about demo-client-tls: 2026-11-22T13:00:00Z | EtcdUser"},
		},
		"not for a user that was created since": {
			cluster: introduced(client).Later(24 * time.Hour).With(users(state.User{
				Name: "web/preview", Holds: current, Since: statetest.Now.Add(time.Hour), Created: statetest.Now.Add(time.Hour),
			})),
			step: set(client, steps.SwitchCA, everybody),
		},
		"not until a future time that a user wrote into its status": {
			cluster: introduced(client).Later(24 * time.Hour).With(users(written("web/dns", current, 1000*time.Hour))),
			step:    set(client, steps.SwitchCA, everybody),
		},
		"not once the Secrets are updated": {
			cluster: introduced(client).With(loaded(current)).With(users(written("web/dns", current, 0))),
			step:    set(client, steps.SwitchCA, everybody),
		},
		"not so long that the CA expires for all others": {
			cluster: introduced(client).With(users(behind)).Record(client, func(a *state.CAState) {
				a.Signer.RenewAt, a.Signer.NotAfter = statetest.Now.Add(-2*time.Hour), statetest.Now.Add(time.Hour)
			}),
			step: set(client, steps.SwitchCA, everybody),
		},
	}.run(t)
}
