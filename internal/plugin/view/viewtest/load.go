package viewtest

import (
	"math"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/view"
)

// Loaded is the world so many readings later, while a client floods demo-1 with large reads.
func Loaded(k *view.Known, reading int) *view.Known {
	k.Time = Now.Add(time.Duration(reading) * 2 * time.Second)
	k.Operator.Renewed = k.Time
	for i := range k.Answers {
		wave := 1 + math.Sin(float64(reading)/4+float64(i))/4
		l := &view.Load{
			Requests: 40 * wave, Writes: 12, Sent: 90e3 * wave, Fsync: 0.004 * wave, Commit: 0.016 * wave, CPU: 0.1 * wave,
			Memory: 1200 << 20, Watchers: 30, OpenFiles: 60, FileLimit: 65536,
		}
		if i == 1 {
			l.Sent, l.CPU, l.Memory, l.Fsync = 48e6*wave, 0.7*wave, 1900<<20, 0.032*wave
		}
		k.Answers[i].Load = l
	}
	return k
}

func slowMember(_ *view.Known, c *v1alpha1.EtcdCluster) {
	const (
		cause  = "has a slow disk: an fsync takes 480 ms, compared with 2 ms for the other members"
		action = "Check its volume and node. To give it a new volume, run kubectl quorate replace demo demo-1 -n shop"
	)
	c.Status.Members[1].Slow = &v1alpha1.SlowStatus{Cause: new(v1alpha1.SlowDisk), Message: new(cause), Avoided: new(true)}
	set(c, v1alpha1.ConditionDegraded, "True", v1alpha1.ReasonMemberSlow, "demo-1 "+cause)
	c.Status.Waits = []v1alpha1.Wait{{
		Reason: v1alpha1.ReasonMemberSlow, Message: "demo-1 " + cause, Action: new(action), Since: ago(time.Minute),
	}}
}

// rejectedClient has one client that keeps trying, one that has stopped, and one that tried once.
func rejectedClient(k *view.Known, _ *v1alpha1.EtcdCluster) {
	const foreign = "x509: certificate signed by unknown authority"
	k.Rejections = []view.Rejection{
		{Address: "10.0.0.6", Error: foreign, Count: 40, Last: Now.Add(-4 * time.Minute)},
		{Address: "10.0.0.7", Error: foreign, Count: 12, Last: Now.Add(-3 * time.Second)},
		{User: "shop.cart", Error: "auth: authentication failed, invalid user ID or password", Count: 1, Last: Now},
	}
}
