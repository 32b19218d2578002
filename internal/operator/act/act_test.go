package act

import (
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/operator/steps"
	"github.com/quorate/quorate/test/kubetest"
)

// everyStep has a value of each type of step.
func everyStep() []steps.Step {
	return []steps.Step{
		steps.AddLearner{}, steps.Adopt{}, steps.ApplyDisruptionBudget{}, steps.ApplyMetadata{}, steps.ApplyNetworkPolicy{},
		steps.ApplyEndpointSlices{}, steps.ApplyOwners{},
		steps.ApplyPodMetadata{}, steps.ApplyServices{}, steps.BeginRecovery{}, steps.BeginTakeOver{},
		steps.CancelDowngrade{}, steps.CancelTakeOver{}, steps.Compact{},
		steps.CreateLatch{}, steps.Defragment{}, steps.DeleteHelper{}, steps.DeletePod{}, steps.DeleteVolume{},
		steps.DisarmAlarm{}, steps.EnableDowngrade{}, steps.FinishRecovery{}, steps.FormLatch{}, steps.GiveUpRestore{},
		steps.InspectArchive{}, steps.InspectVolume{},
		steps.KeepFormerVolumes{}, steps.LabelForClients{}, steps.LiftFence{}, steps.RaiseCorrupt{}, steps.RecordCompared{}, steps.RecordReturn{}, steps.RecordRollBack{}, steps.ResumeSource{},
		steps.MarkVoter{}, steps.MoveLeader{}, steps.PatchPod{}, steps.Promote{}, steps.PruneTrust{},
		steps.PublishCertificate{}, steps.PublishTrust{}, steps.RecordCopies{}, steps.RecordFence{}, steps.RecordFinalCopy{}, steps.RecordLaterWrites{},
		steps.RecordPeerURL{},
		steps.HoldVolume{}, steps.RecordDrain{}, steps.RecordPlacement{}, steps.RecordRetired{}, steps.RecordSalvaged{},
		steps.PadLog{}, steps.RecordRaftSnapshot{}, steps.RecordStaleVoters{},
		steps.RecordSizeInSpec{}, steps.RecordSnapshots{}, steps.RecordSurge{}, steps.RecordVersion{}, steps.RecordVolumeVersion{},
		steps.RefreshCertificates{}, steps.RemoveMember{}, steps.RequestCertificates{}, steps.ResizePod{}, steps.ResizeVolumes{},
		steps.RestartBootstrap{}, steps.RestoreLatch{}, steps.Resume{}, steps.Retire{}, steps.Salvage{}, steps.Seal{},
		steps.SetAuthority{Change: steps.BeginRotation}, steps.StartMembers{}, steps.SwitchCluster{}, steps.SwitchVersion{},
		steps.TrimLaunched{}, steps.UpdatePeerURL{}, steps.UpdateStart{}, steps.Withdraw{}, steps.Readmit{},
		steps.RecordLearners{}, steps.RecordTemplate{}, steps.ReopenServices{},
	}
}

// stepTypes are the names of all types in package plan that are steps: those with the method live.
func stepTypes(t *testing.T) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join("..", "steps", "*.go"))
	if err != nil || len(files) == 0 {
		t.Fatalf("package plan has the files %v (%v)", files, err)
	}
	var names []string
	for _, name := range files {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		source, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, decl := range file.Decls {
			if f, is := decl.(*ast.FuncDecl); is && f.Recv != nil && f.Name.Name == "live" {
				if receiver, is := f.Recv.List[0].Type.(*ast.Ident); is {
					names = append(names, receiver.Name)
				}
			}
		}
	}
	slices.Sort(names)
	return names
}

// idle is an executor for three members that list one another and do nothing else.
func idle(t *testing.T) (*Executor, *statetest.Builder) {
	t.Helper()
	b, api := statetest.Formed(3), kubetest.New(t)
	return &Executor{
		Client: api, Live: api, Etcd: &remembered{cluster: b.Build()}, NewToken: func() string { return "token" },
		Expect:     NewExpectations(api, api, func() time.Time { return statetest.Now }),
		Operations: &etcd.Operations{Go: func(func()) {}},
	}, b
}

func TestEveryStepHasAnExecutor(t *testing.T) {
	var names []string
	e, b := idle(t)
	for _, step := range everyStep() {
		names = append(names, reflect.TypeOf(step).Name())
		err := func() error {
			defer func() { _ = recover() }() // an empty step may make its executor panic, which proves that it has one
			return e.execute(t.Context(), b.Build(), step)
		}()
		if errors.Is(err, errNoExecutor) {
			t.Errorf("%T: %v", step, err)
		}
	}
	if diff := cmp.Diff(stepTypes(t), slices.Sorted(slices.Values(names))); diff != "" {
		t.Errorf("everyStep lacks (-) steps of package plan:\n%s", diff)
	}
}

// Otherwise a step missing from a switch would count as done, and be planned again in an endless loop.
func TestExecute_UnknownStepFails(t *testing.T) {
	type forgotten struct{ steps.Step }
	e, b := idle(t)
	ctx, c, w, step := t.Context(), b.Build(), &writer{}, forgotten{steps.FormLatch{}}
	for where, err := range map[string]error{
		"all": e.execute(ctx, c, step), "the latch": e.latch(ctx, w, c, step), "membership": e.membership(ctx, c, step),
		"recovery": e.recovery(ctx, w, c, step), "changes of Pods": changeInPlace(ctx, w, c, step),
		"records": record(ctx, w, step),
	} {
		if !errors.Is(err, errNoExecutor) {
			t.Errorf("%s: error %v, want errNoExecutor", where, err)
		}
	}
}
