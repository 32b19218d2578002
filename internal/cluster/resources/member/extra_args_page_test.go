package member

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestExtraArgsPage_ListsCheckedFlags(t *testing.T) {
	page, err := os.ReadFile("../../../../docs/reference/extra-args.md")
	if err != nil {
		t.Fatal(err)
	}
	_, validated, _ := strings.Cut(string(page), "## Validated flags")
	var want, got []string
	for _, flag := range extraFlags() {
		if flag.check("") != nil {
			want = append(want, flag.name())
		}
	}
	values := strings.NewReplacer("`", "", ",", "", " or more", "", " to ", " ")
	for _, row := range regexp.MustCompile("(?m)^\\| `([^`]+)` \\| ([^|]+) \\|").FindAllStringSubmatch(validated, -1) {
		got = append(got, row[1])
		flag, ok := extraFlagNamed(row[1])
		if !ok {
			continue
		}
		for value := range strings.FieldsSeq(values.Replace(row[2])) {
			if err := flag.check(value); err != nil {
				t.Errorf("%s %v", row[1], err)
			}
		}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("flags (-checked, +documented):\n%s", diff)
	}
}
