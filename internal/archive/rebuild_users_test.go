package archive

import (
	"reflect"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/archive/report"
)

func TestTo_UsersAndVersionOfNewestCopyFromEtcd(t *testing.T) {
	t.Parallel()
	first := Full{Revision: 1, Authentication: 2, Etcd: "3.7.0", Size: 1, Taken: day(1)}
	built := Full{Revision: 3, Authentication: 2, Etcd: "3.7.0", Size: 1, Taken: day(3), Folded: true, SourceTaken: day(1)}
	for name, source := range map[string]Full{
		"the users changed":   {Revision: 2, Authentication: 4, Etcd: "3.7.0", Size: 1, Taken: day(2)},
		"etcd was downgraded": {Revision: 2, Authentication: 2, Etcd: "3.6.0", Size: 1, Taken: day(2)},
	} {
		copies := []Full{first, source, built}
		idx := LineageIndex{Fulls: copies, described: copies, Segments: []Segment{{First: 2, Last: 4}}}
		if path, err := idx.PathTo(4); err != nil || !reflect.DeepEqual(path.Full, source) {
			t.Errorf("%s: a restore starts from %+v, %v", name, path.Full, err)
		}
		if names := idx.expiredObjects([]report.Proof{{Full: built.Name(), Revision: 3}}, day(9), day(30)); len(names) > 0 {
			t.Errorf("%s: an outdated copy replaces %v", name, names)
		}
	}
}

func TestTo_CopyWithUsersIsLost(t *testing.T) {
	t.Parallel()
	first, lost := Full{Revision: 1, Authentication: 2, Size: 1}, Full{Revision: 2, Authentication: 4, Size: 1}
	idx := LineageIndex{Fulls: []Full{first}, described: []Full{first, lost}, Segments: []Segment{{First: 2, Last: 4}}}
	if _, err := idx.PathTo(4); !IsRefusal(err) || !strings.Contains(err.Error(), "remove "+lost.descriptionName()) {
		t.Errorf("the error is %v", err)
	}
	if holes := idx.findHoles(idx.Spans()); len(holes) != 1 || !holes[0].Open {
		t.Errorf("nothing makes the archiver take another copy: %+v", holes)
	}
	if idx.described = idx.Fulls; !idx.canRestore(4) {
		t.Error("the advice does not work")
	}
}
