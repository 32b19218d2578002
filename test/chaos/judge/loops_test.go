package judge

import (
	"testing"
	"time"

	"github.com/quorate/quorate/test/chaos/history"
)

func TestJudge_Loops(t *testing.T) {
	for every, want := range map[time.Duration][]Kind{time.Second: {Loop}, time.Minute: nil} {
		t.Run(every.String(), func(t *testing.T) {
			h := saved(t, "sample")
			for n := range time.Duration(20) {
				h.Acts = append(h.Acts, history.Act{At: n * every, What: "transfer leadership from demo-2 to demo-0"})
			}
			requireFindings(t, h, want...)
		})
	}
}
