//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/framework/audit"
	"github.com/quorate/quorate/test/verdict"
)

// usageVariable names the directory that collects, for make e2e-permissions, which permissions each run has used.
const usageVariable = "QUORATE_E2E_USAGE"

// checkPermissions compares the operator's roles with its requests since a moment, and returns an exit code. A request
// that the roles do not allow is a failure. Unused permissions are only saved, because another run may use them.
func checkPermissions(since time.Time) int {
	dir := os.Getenv(usageVariable)
	if dir == "" {
		return 0
	}
	granted, found, err := compareWithAuditLog(since)
	if err == nil {
		err = saveUsage(dir, granted, found.Unused)
	}
	if err != nil {
		fmt.Println("cannot check the operator's permissions:", err)
		return 1
	}
	for _, q := range found.Refused {
		fmt.Printf("%sthe operator's request was forbidden: %s: %s\n", verdict.Mark, q, q.Refused)
	}
	for _, q := range found.Unexplained {
		fmt.Printf("%sthe operator's request was allowed, but not by its roles: %s\n", verdict.Mark, q)
	}
	if len(found.Refused)+len(found.Unexplained) > 0 {
		return 1
	}
	fmt.Println("the operator's roles allowed all its requests")
	return 0
}

func compareWithAuditLog(since time.Time) ([]audit.Permission, audit.Findings, error) {
	e, err := environment()
	if err != nil {
		return nil, audit.Findings{}, err
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	requests, err := e.Requests(framework.OperatorUser, since)
	if err != nil {
		return nil, audit.Findings{}, err
	}
	requests = slices.DeleteFunc(requests, func(q audit.Request) bool {
		return q.Refused != "" && slices.ContainsFunc(absences, func(a absence) bool {
			return !q.Time.Before(a.from) && !q.Time.After(a.to)
		})
	})
	granted, err := e.RightsOf(ctx, framework.OperatorUser)
	if err != nil {
		return nil, audit.Findings{}, err
	}
	return granted, audit.Compare(granted, requests), nil
}

func saveUsage(dir string, granted, unused []audit.Permission) error {
	all, allErr := listTests("^Test")
	selected, selectedErr := listTests(valueOf("test.run"))
	if err := errors.Join(allErr, selectedErr); err != nil {
		return err
	}
	return audit.Usage{AllTests: all, Tests: selected, Granted: texts(granted), Unused: texts(unused)}.Save(dir)
}

func texts(permissions []audit.Permission) []string {
	var all []string
	for _, permission := range permissions {
		all = append(all, permission.String())
	}
	return all
}
