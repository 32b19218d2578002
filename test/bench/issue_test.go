package main

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/resource"
)

func TestMeasureIssue_CPUTime(t *testing.T) {
	r, err := measureIssue(withTLS())
	if err != nil {
		t.Fatal(err)
	}
	if r.Clusters != 100 || r.Authorities != 2 || r.Certificates != 4 || len(r.CPU.Values) != issueRepeats {
		t.Errorf("got %+v, want %d runs of 2 CAs and 4 certificates for each of 100 clusters", r, issueRepeats)
	}
	// 600 keys and even more signatures: less than 10 ms would mean that they were not generated.
	if r.CPU.Min < 0.010 {
		t.Errorf("600 keys and certificates took %g s, which is implausibly fast", r.CPU.Min)
	}
	var out strings.Builder
	if err := (&results{Issuing: &r}).print(&out); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(out.String(), "2 authorities and 4 certificates for each of 100 clusters") {
		t.Errorf("the table does not say what was issued:\n%s", out.String())
	}
}

func withTLS() options {
	return options{version: "3.6.17", size: resource.MustParse("1Gi"), tls: true}
}
