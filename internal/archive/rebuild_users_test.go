package archive

import (
	"errors"
	"reflect"
	"slices"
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

func TestPathTo_ChangesOfUsers(t *testing.T) {
	t.Parallel()
	first := Full{Revision: 1, Authentication: 2, Etcd: "3.7.0", Size: 1, Taken: day(1), Sum: "first"}
	change := Users{Revision: 3, Authentication: 4, Sum: "change"}
	folded := func(users uint64) Full {
		return Full{Revision: 4, Authentication: users, Etcd: "3.7.0", Size: 1, Taken: day(3), Folded: true, SourceTaken: day(1)}
	}
	downgraded := Full{Revision: 2, Authentication: 2, Etcd: "3.6.0", Size: 1, Taken: day(2)}
	for name, tt := range map[string]struct {
		copies   []Full
		revision int64
		base     int64
		users    Users
	}{
		"before the change":                           {[]Full{first}, 2, 1, Users{}},
		"at the change":                               {[]Full{first}, 3, 1, change},
		"a restore test absorbed it":                  {[]Full{first, folded(4)}, 5, 4, Users{}},
		"a restore test missed it":                    {[]Full{first, folded(2)}, 5, 4, change},
		"a restore test absorbed it, not a downgrade": {[]Full{first, downgraded, folded(4)}, 5, 2, change},
	} {
		idx := LineageIndex{Fulls: tt.copies, described: tt.copies, Segments: []Segment{{First: 2, Last: 5}}, users: []Users{change}}
		if path, err := idx.PathTo(tt.revision); err != nil || path.Full.Revision != tt.base || path.Users != tt.users {
			t.Errorf("%s: a restore uses the copy of revision %d and %+v (%v)", name, path.Full.Revision, path.Users, err)
		}
	}
}

func TestExpiredUsers_KeepsWhatNoCopyHas(t *testing.T) {
	t.Parallel()
	copies := []Full{{Revision: 5, Authentication: 2, Size: 1}}
	absorbed, replaced := Users{Revision: 4, Authentication: 2, Sum: sumOf(nil)}, Users{Revision: 5, Authentication: 3, Sum: "b"}
	needed, later := Users{Revision: 5, Authentication: 4, Sum: sumOf(nil)}, Users{Revision: 6, Authentication: 5, Sum: "d"}
	idx := LineageIndex{Fulls: copies, described: copies, users: []Users{absorbed, replaced, needed, later}}
	if got := idx.expiredUsers(5); !slices.Equal(got, namesOf([]Users{absorbed, replaced})) {
		t.Errorf("%v would be deleted", got)
	}
	idx.Marked = []string{needed.Name()}
	if got := idx.expiredUsers(5); !slices.Equal(got, []string{absorbed.Name()}) {
		t.Errorf("while the replacement is damaged, %v would be deleted", got)
	}
	idx.users = []Users{needed} // a locked bucket deletes a mark later than its object
	if !idx.hasExpiredEarlier(absorbed.Name(), 5) || idx.hasExpiredEarlier(needed.Name(), 5) {
		t.Error("only the mark of a deleted object must expire")
	}
}

func TestPlanNextCopy_UsersAtHashAreDamaged(t *testing.T) {
	t.Parallel()
	w, err := NewSegmentWriter()
	if err != nil {
		t.Fatal(err)
	}
	for n := int64(2); n <= 4; n++ {
		err = errors.Join(err, w.AddRevision(Revision{Number: n, Time: day(1), Events: []Event{{Record: []byte("x")}}}))
	}
	if err = errors.Join(err, w.AddHash(Hash{Revision: 3})); err != nil {
		t.Fatal(err)
	}
	s, content, err := w.Seal()
	if err != nil {
		t.Fatal(err)
	}
	copies := []Full{{Revision: 1, Authentication: 2, Size: 1}}
	users := []Users{{Revision: 2, Authentication: 7, Sum: "a"}, {Revision: 4, Authentication: 8, Sum: "b"}}
	for damaged, want := range map[string]int64{"": 3, users[0].Name(): 4} {
		idx := LineageIndex{Fulls: copies, described: copies, Segments: []Segment{s}, users: users}.withoutObjects(damaged)
		path, hash, err := idx.planNextCopy(t.Context(), memoryStore{s.Name(): content}, copies[0])
		if err != nil || path.Revision != want || (hash != nil) != (want == 3) {
			t.Errorf("without %q: revision %d and hash %v (%v), want revision %d", damaged, path.Revision, hash, err, want)
		}
	}
}
