package releases

import (
	"fmt"
	"maps"
	"os"
	"regexp"
	"strings"
	"testing"
)

func TestBug_Affects(t *testing.T) {
	bug := &Bug{FixedIn: Fixes{"3.5": Unfixed, "3.6": "3.6.18"}}
	for release, want := range map[string]bool{
		"3.5.999": true, "3.6": true, "3.6.9": true, "3.6.17": true, "3.6.17-rc.1": true,
		"3.6.18": false, "3.6.18-rc.1": false, "3.6.100": false, "3.7.0": false, "3.60.1": false, "": false, "latest": false,
	} {
		if got := bug.Affects(release); got != want {
			t.Errorf("Affects(%q) is %t, want %t", release, got, want)
		}
	}
}

func TestBug_CarriesOverToAddedMinor(t *testing.T) {
	newest, added := Newest(), NextMinor(Newest())+".0"
	if bugs := known.In(added); len(bugs) > 0 {
		t.Errorf("%s is unknown, but has %d bugs", added, len(bugs))
	}
	defer func(was []string) { tested = was }(tested)
	tested = append(Tested(), added)
	carried := 0
	for _, b := range known {
		fix, has := b.Affected()[Minor(newest)]
		if want := has && fix == Unfixed; b.Affects(added) != want {
			t.Errorf("%s affects %s: %t, want %t", b.Source, added, !want, want)
		} else if want {
			carried++
		}
	}
	if carried == 0 {
		t.Error("no bug is unfixed in the newest minor version, so nothing was tested")
	}
}

// Their workarounds would otherwise run on later minor versions.
func TestTable_FixedBugsStayFixed(t *testing.T) {
	for bug, want := range map[*Bug]Fixes{
		StaleVoters:           {"3.6": Unfixed},
		RejectedTransaction:   {"3.5": Unfixed, "3.6": Unfixed},
		UndecidedVersion:      {"3.5": Unfixed},
		UnreadableOldLog:      {"3.7": "3.7.4"},
		AlarmSkipsPermissions: {"3.4": Unfixed, "3.5": "3.5.36"},
	} {
		if got := bug.Affected(); !maps.Equal(got, want) {
			t.Errorf("%s affects %v, want %v", bug.Source, got, want)
		}
	}
}

func TestBugs_FixFor(t *testing.T) {
	var bugs Bugs
	for _, fix := range []string{Unfixed, "3.6.9", "3.6.14", "3.6.5", Unfixed} {
		bugs = append(bugs, &Bug{FixedIn: Fixes{"3.6": fix}})
	}
	for release, want := range map[string]string{"3.6.0": "3.6.14", "3.6.13": "3.6.14", "3.6.14": "", "3.7.0": ""} {
		if got := bugs.FixFor(release); got != want {
			t.Errorf("FixFor(%q) is %q, want %q", release, got, want)
		}
	}
}

func TestTable_RowsAreComplete(t *testing.T) {
	for _, b := range known {
		needsCode := b.Response == WorkAround || b.Response == Detect
		if b.Effect == "" || b.Source == "" || len(b.FixedIn) == 0 || needsCode != (b.Handling != "") {
			t.Errorf("incomplete row: %+v", *b)
		}
		for minor, fix := range b.FixedIn {
			if fix != Unfixed && Minor(fix) != minor {
				t.Errorf("%s: %s is not a release of %s", b.Source, fix, minor)
			}
		}
	}
}

func TestTable_Spares(t *testing.T) {
	for name, row := range map[string]struct {
		bugs     Bugs
		releases []string
	}{
		"releases that were accepted":     {With(Refuse), []string{"3.5.32", "3.6.14", "3.7.2"}},
		"releases that admitted tenants":  {With(RefuseTenants), []string{"3.5.36", "3.6.14", "3.7.2"}},
		"releases that a status asks for": {With(Warn, WarnTenants), Tested()},
	} {
		t.Run(name, func(t *testing.T) {
			for _, release := range row.releases {
				for _, b := range row.bugs.In(release) {
					t.Errorf("%s is affected: %s", release, b.Effect)
				}
			}
		})
	}
}

// CEL's matches has the syntax of Go's regexp.
func TestTable_MatchesCRD(t *testing.T) {
	content, err := os.ReadFile("../../../config/crd/bases/quorate.dev_etcdclusters.yaml")
	if err != nil {
		t.Fatal(err)
	}
	crd := strings.Join(strings.Fields(string(content)), " ")
	rule := regexp.MustCompile(`message: '(version must be 3[^']+)' rule: .*?self\.matches\('(\^3[^']+)'\)`).FindStringSubmatch(crd)
	if rule == nil {
		t.Fatal("the CRD has no rule for the releases in spec.version")
	}
	message, accepted := rule[1], regexp.MustCompile(rule[2])
	if !strings.Contains(message, strings.Replace(ListMinors(), " or ", " and ", 1)) {
		t.Errorf("the rule's message does not list %s: %s", ListMinors(), message)
	}
	for _, minor := range append(Minors(), PreviousMinor(tested[0]), NextMinor(Newest())) {
		if oldest := With(Refuse).FixFor(minor); !strings.Contains(message, oldest+" or later") {
			t.Errorf("the rule's message does not name %s: %s", oldest, message)
		}
		for patch := range 1000 {
			release := fmt.Sprintf("%s.%d", minor, patch)
			if want := Of(minor) != "" && len(With(Refuse).In(release)) == 0; accepted.MatchString(release) != want {
				t.Fatalf("%s is accepted by the table: %t, and by the CRD: %t", release, want, !want)
			}
		}
	}
}
