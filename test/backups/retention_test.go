package backups

import (
	"testing"
	"time"
)

func TestRetention_ReleasesOnlyDeletedBackups(t *testing.T) {
	t.Parallel()
	for name, freeze := range map[string]func(*world, bool){
		"a bad schedule": func(w *world, on bool) { w.schedule(map[bool]string{true: badSchedule, false: "@daily"}[on]) },
		"a policy":       func(w *world, on bool) { w.cronJobFrozen = on },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t).inBucket("@daily").archiving()
			namedADayLater := func() int {
				w.run(3)
				w.now = w.now.Add(25 * time.Hour)
				w.run(2)
				return len(w.today().named)
			}
			freeze(w, true)
			w.create(etcdBackup())
			if namedADayLater() != 1 {
				t.Fatal("the backup is released although its EtcdBackup exists")
			}
			w.remove(etcdBackup()) // the CronJob's list is right again, but older than the backup
			w.run(1)
			w.startOperator()
			if freeze(w, false); namedADayLater() != 0 {
				t.Error("the backup of a deleted EtcdBackup is not released")
			}
		})
	}
}
