package viewtest

import (
	"math"
	"time"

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
			Memory: 1200 << 20, Watchers: 30,
		}
		if i == 1 {
			l.Sent, l.CPU, l.Memory, l.Fsync = 48e6*wave, 0.7*wave, 1900<<20, 0.032*wave
		}
		k.Answers[i].Load = l
	}
	return k
}
