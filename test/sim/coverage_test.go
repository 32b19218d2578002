package sim

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/etcd/etcdmodel"
	"github.com/quorate/quorate/internal/operator/plan"
)

// longRun is the number of schedules from which on everything has to have happened.
// The rarest step, RecordCopies, occurs in about one schedule of a thousand.
const longRun = 5000

// noRecovery is why no schedule recovers from a lost quorum.
const noRecovery = "TestRecoveries has schedules of its own; internal/operator/act tests a recovery with a crash before every write"

// unreached are rules and steps that hardly any schedule reaches (less than one in a hundred), each with the reason.
var unreached = map[string]string{
	"rule recovery":          noRecovery,
	"step BeginRecovery":     noRecovery,
	"step Salvage":           noRecovery,
	"step RecordSalvaged":    noRecovery,
	"step SwitchCluster":     noRecovery,
	"step KeepFormerVolumes": noRecovery,
	"step FinishRecovery":    noRecovery,

	"step UpdatePeerURL":   noChangeToTLS,
	"step RecordPeerURL":   noChangeToTLS,
	"rule foreign aliases": "it only reports; internal/operator/plan has tables",
	"rule pull secrets":    "it only reports; internal/operator/plan has tables",
	"rule plain clients":   "it only reports; internal/operator/plan has tables",

	"rule lost publish":   noLostPublish,
	"step RestartLearner": noLostPublish,

	"rule restore":       noRestore,
	"step GiveUpRestore": noRestore,

	"rule adopt":           noMove,
	"step BeginTakeOver":   noMove,
	"step RecordFence":     noMove,
	"step RecordFinalCopy": noMove,
	"step CancelTakeOver":  noMove,
	"step LiftFence":       noMove,

	"step RecordLaterWrites": "TestMoves seldom has a source accept writes between the switch and the first start",

	"rule deleting":                    "the model of Kubernetes deletes an EtcdCluster at once; the end-to-end tests see it go",
	"rule hung members":                "TestStuckMembers has schedules of its own",
	"rule stray volumes":               "nobody creates an ephemeral cluster in the place of one with volumes",
	"rule invalid spec":                "the schema refuses what is not valid by itself",
	"rule change of TLS":               "no one goes back to plain text",
	"rule wrong cluster ID":            noIntruder,
	"step UpdateStart":                 noIntruder,
	"rule unmanaged member":            noIntruder,
	"rule authentication required":     noIntruder,
	"rule alarms":                      "no member's data differs from the others'; internal/operator/plan has tables",
	"rule outliving containers":        "it has nothing to say: it keeps the budget raised",
	"rule preferred leader":            "nobody asks for a leader",
	"rule requests that cannot be met": "nobody asks for what cannot be had; internal/operator/plan has tables",
	"step MarkVoter":                   "nobody takes the label off a voter's Pod; internal/operator/plan has tables",
	"step RequestCertificates":         "nobody uses cert-manager; the end-to-end tests do",
	"step RecordVolumeVersion":         noFormer,
	"step RecordSizeInSpec":            noFormer,
	"step Compact":                     "history alone seldom fills a quota; the schedules of a mutant are focused on it",
}

const (
	noRestore  = "TestRestores has schedules of its own"
	noMove     = "TestMoves has schedules of its own"
	noIntruder = "nobody changes etcd itself behind the operator; internal/operator/plan has tables"
	noFormer   = "no object was left by a former release; controllers/testdata has some"
)

// checkCoverage fails for every rule, step, fault and action that never happened, and for those that are said not to.
func checkCoverage(t *testing.T, seen *coverage) {
	t.Helper()
	for _, name := range plan.Rules() {
		checkReached(t, seen, "rule", name, seen.rules[name])
	}
	for _, name := range stepTypes(t) {
		checkReached(t, seen, "step", name, seen.steps[name])
	}
	for _, f := range allFaults() {
		checkReached(t, seen, "fault", f.String(), seen.faults[f.String()])
	}
	for _, ephemeral := range []bool{true, false} {
		w := newWorld(1)
		create(w, 1, ephemeral)
		for _, a := range actionsOf(w, ephemeral) {
			checkReached(t, seen, "action", a.name, seen.actions[a.name])
		}
	}
}

func checkReached(t *testing.T, seen *coverage, kind, name string, times int) {
	t.Helper()
	switch reason, known := unreached[kind+" "+name]; {
	case times == 0 && !known:
		t.Errorf("%s %q never happened: have the schedules reach it, or list it with the reason why they cannot", kind, name)
	case seen.reachedBy[kind+" "+name] >= seen.schedules/100 && known:
		t.Errorf("%s %q happened in %d schedules, although it is listed as unreached (%s): take it off the list", kind, name,
			seen.reachedBy[kind+" "+name], reason)
	}
}

// checkReachedHere fails for every rule and step that never happened, although the reason leaves it to these schedules.
func checkReachedHere(t *testing.T, seen *coverage, reason string) {
	t.Helper()
	if seen.schedules < manyRecoveries {
		return
	}
	for name, why := range unreached {
		if kind, what, _ := strings.Cut(name, " "); why == reason && seen.rules[what]+seen.steps[what] == 0 {
			t.Errorf("%s %q never happened", kind, what)
		}
	}
}

// stepTypes are the names of all types of steps, read from the plan's source so that none can be forgotten here.
func stepTypes(t *testing.T) []string {
	t.Helper()
	files, err := filepath.Glob("../../internal/operator/plan/*.go")
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, file := range files {
		parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		for _, d := range parsed.Decls {
			f, isFunc := d.(*ast.FuncDecl)
			if !isFunc || f.Name.Name != "live" || f.Recv == nil || strings.HasSuffix(file, "_test.go") {
				continue
			}
			if receiver, named := f.Recv.List[0].Type.(*ast.Ident); named {
				names = append(names, receiver.Name)
			}
		}
	}
	if len(names) < 30 {
		t.Fatalf("found only the steps %v", names)
	}
	return names
}

// allFaults are one of each kind.
func allFaults() []fault {
	list := []fault{
		{crash: true}, {crash: true, after: true}, {other: true}, {evicted: 1},
		{what: etcdmodel.DropRequest}, {what: etcdmodel.LoseReply},
	}
	for _, how := range refusals() {
		list = append(list, fault{refusal: how})
	}
	return list
}
