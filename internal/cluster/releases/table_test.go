package releases

import (
	"fmt"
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
			if fix != Unfixed && minorOf(fix) != minor {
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
		"releases that a status asks for": {With(Warn, WarnTenants), []string{Etcd35, Etcd36, Etcd37}},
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
	for _, minor := range []string{"3.4", "3.5", "3.6", "3.7", "3.8"} {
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
