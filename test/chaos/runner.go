package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/quorate/quorate/test/chaos/history"
	"github.com/quorate/quorate/test/chaos/judge"
	"github.com/quorate/quorate/test/chaos/picture"
	"github.com/quorate/quorate/test/chaos/scenario"
	"github.com/quorate/quorate/test/framework"
)

const historyFile = "history.json.gz"

// runner runs plans, and judges them.
type runner struct {
	env *framework.Environment
	dir string
	out io.Writer
}

func (r *runner) connect(ctx context.Context) error {
	kube, err := framework.NewKube()
	if err != nil {
		return err
	}
	if kube.Provider != framework.Local {
		return fmt.Errorf("cause faults: %w", framework.ErrLocalOnly)
	}
	if r.env, err = kube.Connect(ctx); err != nil {
		return err
	}
	// Most faults end within a minute, and Kubernetes is to react to them too.
	if err := r.env.SetNodeGracePeriod(ctx, framework.ShortGracePeriod); err != nil {
		return err
	}
	return errors.Join(r.env.Join(ctx), r.env.RequireOperator(ctx))
}

// run begins another scenario as long as half of one fits into the time.
func (r *runner) run(ctx context.Context, seed uint64, length time.Duration) error {
	var sum totals
	for end := time.Now().Add(length); ; seed++ {
		h, v, err := r.runScenario(ctx, scenario.Draw(seed))
		if err != nil {
			return err
		}
		sum.add(h, v)
		if ctx.Err() != nil || time.Until(end) < h.Length/2 || len(h.Chapters) == 0 {
			return sum.report(r.out)
		}
	}
}

// runScenario saves the history before it judges, so that nothing is lost if the judge fails.
func (r *runner) runScenario(ctx context.Context, plan scenario.Plan) (*history.History, *judge.Verdict, error) {
	dir := filepath.Join(r.dir, plan.Name)
	if err := ctx.Err(); err != nil {
		return nil, nil, err
	}
	if err := errors.Join(os.RemoveAll(dir), os.MkdirAll(dir, 0o755)); err != nil {
		return nil, nil, err
	}
	fmt.Fprintf(r.out, "\n%s\n", plan)
	h := scenario.Run(ctx, r.env, plan, dir, r.out)
	if err := h.Save(filepath.Join(dir, historyFile)); err != nil {
		return nil, nil, err
	}
	v, err := r.judge(h, dir)
	return h, v, err
}

func (r *runner) judge(h *history.History, dir string) (*judge.Verdict, error) {
	v := judge.Judge(h)
	fmt.Fprintf(r.out, "\n%s: %d calls, %d findings. Picture: %s\n", h.Name, v.Calls, len(v.Findings),
		filepath.Join(dir, picture.Page))
	for _, f := range v.FirstOfEachKind() {
		fmt.Fprintf(r.out, "  %s\n", f)
	}
	return v, picture.Draw(dir, h, v)
}

func (r *runner) judgeAgain(dirs []string) error {
	var sum totals
	for _, dir := range dirs {
		h, err := history.Load(filepath.Join(dir, historyFile))
		if err != nil {
			return err
		}
		v, err := r.judge(h, dir)
		if err != nil {
			return err
		}
		sum.add(h, v)
	}
	return sum.report(r.out)
}
