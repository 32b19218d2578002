package argocd

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"
)

const (
	kinds  = "../../config/argocd/resource_customizations/quorate.dev"
	config = "../../config/argocd/argocd-cm.yaml"
)

var update = flag.Bool("update", false, "rewrite argocd-cm.yaml instead of comparing with it")

func text(t *testing.T, path ...string) string {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(append([]string{kinds}, path...)...))
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

// parse reads YAML into the type, and refuses fields that it does not have.
func parse[T any](t *testing.T, path ...string) T {
	t.Helper()
	var parsed T
	if err := yaml.UnmarshalStrict([]byte(text(t, path...)), &parsed); err != nil {
		t.Fatalf("%s: %v", filepath.Join(path...), err)
	}
	return parsed
}

type health struct {
	Status  string `json:"status"`
	Message string `json:"message"`
}

// healthCases is a file health_test.yaml.
type healthCases struct {
	Tests []struct {
		InputPath    string `json:"inputPath"`
		HealthStatus health `json:"healthStatus"`
	} `json:"tests"`
}

func healthOf(t *testing.T, kind string, object map[string]any) health {
	t.Helper()
	result, err := run(text(t, kind, "health.lua"), object, nil)
	if err != nil {
		t.Fatal(err)
	}
	fields, _ := result.(map[string]any)
	status, _ := fields["status"].(string)
	message, _ := fields["message"].(string)
	return health{Status: status, Message: message}
}

// TestHealth does what Argo CD's own repository does with these files.
func TestHealth(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"EtcdCluster", "EtcdArchive", "EtcdBackup", "EtcdUser"} {
		cases := parse[healthCases](t, kind, "health_test.yaml")
		for _, c := range cases.Tests {
			t.Run(kind+"/"+c.InputPath, func(t *testing.T) {
				t.Parallel()
				got := healthOf(t, kind, parse[map[string]any](t, kind, c.InputPath))
				if diff := cmp.Diff(c.HealthStatus, got); diff != "" {
					t.Error(diff)
				}
			})
		}
	}
}

func TestActions(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"EtcdCluster", "EtcdArchive"} {
		cases := parse[struct {
			DiscoveryTests []struct {
				InputPath string           `json:"inputPath"`
				Result    []map[string]any `json:"result"`
			} `json:"discoveryTests"`
			ActionTests []struct {
				Action             string         `json:"action"`
				InputPath          string         `json:"inputPath"`
				ExpectedOutputPath string         `json:"expectedOutputPath"`
				Parameters         map[string]any `json:"parameters"`
			} `json:"actionTests"`
		}](t, kind, "actions/action_test.yaml")
		for _, c := range cases.DiscoveryTests {
			result, err := run(text(t, kind, "actions/discovery.lua"), parse[map[string]any](t, kind, "actions", c.InputPath), nil)
			if err != nil {
				t.Fatal(err)
			}
			offered, _ := result.(map[string]any)
			for _, want := range c.Result {
				name, _ := want["name"].(string)
				got := map[string]any{"name": name}
				if action, is := offered[name].(map[string]any); is {
					maps.Copy(got, action)
				}
				if diff := cmp.Diff(want, got); diff != "" {
					t.Errorf("%s of %s: %s", name, c.InputPath, diff)
				}
			}
			if len(offered) != len(c.Result) {
				t.Errorf("%s has %d actions, want %d", c.InputPath, len(offered), len(c.Result))
			}
		}
		for _, c := range cases.ActionTests {
			input := parse[map[string]any](t, kind, "actions", c.InputPath)
			got, err := run(text(t, kind, "actions", c.Action, "action.lua"), input, c.Parameters)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(expected(t, kind, c.ExpectedOutputPath), lasting(got)); diff != "" {
				t.Errorf("%s of %s: %s", c.Action, c.InputPath, diff)
			}
		}
	}
}

func TestBackupAction_NamedAfterTheTimeByDefault(t *testing.T) {
	t.Parallel()
	script := text(t, "EtcdArchive/actions/backup/action.lua")
	for _, parameters := range []map[string]any{nil, {}, {"name": ""}} {
		got, err := run(script, parse[map[string]any](t, "EtcdArchive/actions/testdata/archive.yaml"), parameters)
		if err != nil || !strings.Contains(fmt.Sprint(got), "name:argocd-20") {
			t.Errorf("with the parameters %v: got %v (%v)", parameters, got, err)
		}
	}
}

// expected is an object, or a list of objects with what is done to them.
func expected(t *testing.T, kind, path string) any {
	t.Helper()
	content := parse[any](t, kind, "actions", path)
	list, is := content.([]any)
	if !is {
		return lasting(content)
	}
	for i, item := range list {
		fields, _ := item.(map[string]any)
		list[i] = map[string]any{"operation": fields["k8sOperation"], "resource": fields["unstructuredObj"]}
	}
	return list
}

// lasting replaces the restart time with a constant.
func lasting(object any) any {
	if fields, is := object.(map[string]any); is {
		if spec, is := fields["spec"].(map[string]any); is && spec["restartedAt"] != nil {
			spec["restartedAt"] = "now"
		}
	}
	return object
}

// argocd-cm.yaml, the patch for an Argo CD that does not know the kinds yet, must match the scripts.
func TestConfigMap_HasAllScripts(t *testing.T) {
	t.Parallel()
	data := map[string]string{}
	for _, kind := range []string{"EtcdCluster", "EtcdArchive", "EtcdBackup", "EtcdUser"} {
		data["resource.customizations.health.quorate.dev_"+kind] = text(t, kind, "health.lua")
	}
	for kind, names := range map[string][]string{
		"EtcdCluster": {"restart", "pause", "resume", "hibernate", "wake"}, "EtcdArchive": {"backup"},
	} {
		slices.Sort(names)
		var definitions []map[string]string
		for _, name := range names {
			definitions = append(definitions, map[string]string{"name": name, "action.lua": text(t, kind, "actions", name, "action.lua")})
		}
		actions, err := yaml.Marshal(map[string]any{
			"discovery.lua": text(t, kind, "actions/discovery.lua"), "definitions": definitions,
		})
		if err != nil {
			t.Fatal(err)
		}
		data["resource.customizations.actions.quorate.dev_"+kind] = string(actions)
	}
	patch, err := yaml.Marshal(map[string]any{"data": data})
	if err != nil {
		t.Fatal(err)
	}
	want := "# Generated from resource_customizations/ by: go test ./test/argocd -update\n" + string(patch)
	if *update {
		if err := os.WriteFile(config, []byte(want), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	got, err := os.ReadFile(config)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(strings.Split(want, "\n"), strings.Split(string(got), "\n")); diff != "" {
		t.Errorf("argocd-cm.yaml does not match the scripts (%v): run go test ./test/argocd -update\n%s",
			slices.Sorted(maps.Keys(data)), diff)
	}
}
