package sim

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"pgregory.net/rapid"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/etcd"
)

// TestMoves runs random schedules in which a new cluster takes over a running etcd. They are a tenth as many as those
// of TestSchedules, when the environment says how many.
func TestMoves(t *testing.T) {
	seen := newCoverage()
	runTenth(t)
	checkInParallel(t, func(r *rapid.T) {
		w := moveSchedule(r)
		stopOnFailure(r, w)
		w.countSteps()
		seen.add(w.seen)
	})
	t.Log(seen)
	checkExercised(t, seen, moveStages)
	checkExercised(t, seen, moveActions, movedIn, movedAlone, sourceReturns,
		endsWith+v1alpha1.ReasonTakeOverCanceled, endsWith+v1alpha1.ReasonSourceStillFenced,
		endsWith+v1alpha1.ReasonTakeOverRefused)
	checkReachedHere(t, seen, noMove)
}

// moveSchedule returns the world at rest, or at its first failure. In each round the user follows the status up to some
// stage of the move, where several things happen in quick succession.
func moveSchedule(r *rapid.T) *world {
	w := newWorld(4)
	defer w.endMove()
	w.seen.schedules, w.tls = 1, plainText()
	if rapid.IntRange(0, 5).Draw(r, "may use TLS") == 5 { // it costs time, and a move leaves certificates alone
		drawTLS(r, w)
	}
	drawVersion(r, w)
	w.beginMove(rapid.SampledFrom([]int{3, 1}).Draw(r, "members of the source"),
		rapid.SampledFrom([]int32{1, 1, 3}).Draw(r, "replicas"))
	w.setMaxPause(rapid.SampledFrom([]time.Duration{90 * time.Second, 30 * time.Second}).Draw(r, "maxPause"))
	actions, stages := moveActions(w), moveStages(w)
	for range rapid.IntRange(1, 3).Draw(r, "rounds") {
		w.doOne(r, stages)
		for range rapid.IntRange(1, 4).Draw(r, "actions") {
			w.doOne(r, actions)
			w.work(rapid.IntRange(0, 2).Draw(r, "times"))
			if w.check(); len(w.failures) > 0 {
				return w
			}
		}
	}
	w.settleMove()
	return w
}

// doOne does one of the actions. All are equally likely, whereas rapid's samples favor the first few.
func (w *world) doOne(r *rapid.T, actions []action) {
	if focus := focusOf(actions); len(focus) > 0 && rapid.IntRange(0, 3).Draw(r, "focus") < 3 {
		actions = focus
	}
	random := rand.New(rand.NewPCG(rapid.Uint64().Draw(r, "action"), uint64(total(w.seen.actions))))
	a := actions[random.IntN(len(actions))]
	w.seen.actions[a.name]++
	a.do(r)
}

func (w *world) beginMove(members int, replicas int32) {
	w.move = newMove(members)
	create(w, replicas, false)
	w.editSpec("adopt", func(s *v1alpha1.EtcdClusterSpec) { s.Adopt = &v1alpha1.AdoptSpec{Endpoints: []string{sourceService}} })
}

func (w *world) settleMove() {
	if w.leaveMoveAlone(); len(w.failures) == 0 {
		w.finishMove()
	}
	if len(w.failures) == 0 && !w.move.abandoned {
		w.checkReturnIsReported()
	}
}

// endMove ends the goroutines of a schedule.
func (w *world) endMove() {
	w.endOperations()
	for _, p := range slices.Clone(w.move.programs) {
		p.end()
	}
}

// moveStages each follow the status until a moment of the move, or for as long as an undisturbed move takes.
func moveStages(w *world) []action {
	until := func(what string, reached func() bool) action {
		return action{"until " + what, func(*rapid.T) {
			for n := 0; n < 50 && !reached() && !w.move.launched && len(w.failures) == 0; n++ {
				w.followStatus()
				w.work(1)
			}
			w.log("%s: %t", what, reached())
		}}
	}
	copying := func(final bool, is func(*program) bool) func() bool {
		return func() bool {
			return slices.ContainsFunc(w.move.programs, func(p *program) bool {
				return final == (option(p.pod, "--take-over=") != "") && is(p)
			})
		}
	}
	starts := func(*program) bool { return true }
	return []action{
		until("a trial copy starts", copying(false, starts)),
		until("the status asks for consent", func() bool { return w.asked() == v1alpha1.ReasonTakeOverReady }),
		until("the final copy starts", copying(true, starts)),
		until("the source is fenced", copying(true, func(*program) bool { return w.move.current().fenced() })),
		until("the final copy is downloaded", copying(true, func(p *program) bool { return p.copied != nil })),
		until("the final copy is on the volume", copying(true, func(p *program) bool { return p.report.Source != nil })),
		until("the status asks to stop the source", func() bool { return w.asked() == v1alpha1.ReasonStopSource }),
		until("the source is stopping", func() bool { return !w.move.current().quorate() }),
		until("the latch is switched", func() bool { return w.move.taken != nil }),
	}
}

func moveActions(w *world) []action {
	return slices.Concat(sourceActions(w), consentActions(w), copyTroubles(w), troubles(w))
}

// sourceActions are what happens to the source.
func sourceActions(w *world) []action {
	all := func() []*sourceMember { return w.move.current().members }
	one := func(r *rapid.T) *sourceMember { return all()[rapid.IntRange(0, len(all())-1).Draw(r, "member")] }
	noSpace := etcd.Alarm{MemberID: 1, Type: etcd.AlarmNoSpace}
	return []action{
		{"the source is stopped", func(r *rapid.T) { w.stopSource(rapid.Bool().Draw(r, "at once"), all()...) }},
		{"a member of the source is stopped", func(r *rapid.T) { w.stopSource(rapid.Bool().Draw(r, "at once"), one(r)) }},
		{"all members of the source but one are stopped", func(*rapid.T) { w.stopSource(true, all()[1:]...) }},
		{"the source is started again", func(*rapid.T) { w.startSource(all()...) }},
		{"a member of the source is started again", func(r *rapid.T) { w.startSource(one(r)) }},
		{"another cluster replaces the source", func(*rapid.T) { w.replaceSource() }},
		{"the source comes back empty", func(*rapid.T) { w.wipeSource() }},
		{"the source raises an alarm", func(r *rapid.T) {
			alarm := rapid.SampledFrom([]etcd.Alarm{noSpace, {MemberID: 1, Type: etcd.AlarmCorrupt}}).Draw(r, "alarm")
			if s := w.move.current(); s.quorate() {
				w.log("cluster %x raises %v", s.id, alarm)
				if s.raise(alarm); s.fenced() && alarm == noSpace {
					s.disarmed = append(s.disarmed, w.now)
				}
			}
		}},
		{"the source's users change", func(*rapid.T) {
			if s := w.move.current(); s.quorate() {
				w.log("the users of cluster %x change", s.id)
				s.users++
			}
		}},
		{"the fence is disarmed by hand", func(*rapid.T) { w.disarmByHand() }},
		{"the fence is disarmed by hand, and the source is stopped", func(r *rapid.T) {
			w.disarmByHand()
			w.stopSource(rapid.Bool().Draw(r, "at once"), all()...)
		}},
		{"the operator is down while the source is stopped", func(*rapid.T) {
			w.stopSource(false, all()...)
			w.restart(0)
		}},
		{"the operator is down past the deadline, and someone ends the pause", func(r *rapid.T) {
			w.now = w.now.Add(2 * time.Minute)
			if rapid.Bool().Draw(r, "by disarming the fence") {
				w.disarmByHand()
			}
			w.stopSource(true, all()...)
			w.restart(0)
		}},
	}
}

// consentActions are the user's edits.
func consentActions(w *world) []action {
	return []action{
		{"the user consents", func(*rapid.T) { w.consent() }},
		{"the user consents to another cluster", func(r *rapid.T) {
			w.consentTo(rapid.SampledFrom([]uint64{0x123456789abcdef, w.move.sources[1].id}).Draw(r, "ID"))
		}},
		{"the user withdraws the consent", func(*rapid.T) { w.withdrawConsent() }},
		{"the user withdraws the consent, and gives it again", func(r *rapid.T) {
			w.withdrawConsent()
			w.work(rapid.IntRange(1, 6).Draw(r, "times"))
			w.consent()
		}},
		{"the user withdraws the consent in the middle of a call", func(r *rapid.T) {
			w.faults = append(w.faults, fault{
				in:        rapid.IntRange(1, 6).Draw(r, "calls from now"),
				meanwhile: &interruption{name: "the user withdraws the consent", do: w.withdrawConsent},
			})
		}},
		{"the user removes spec.adopt", func(*rapid.T) { w.removeAdopt() }},
		{"the user edits maxPause", func(r *rapid.T) {
			w.setMaxPause(rapid.SampledFrom([]time.Duration{5 * time.Second, 5 * time.Minute}).Draw(r, "maxPause"))
		}},
		{"no one acts for minutes", func(*rapid.T) { minutesPass(w, 2) }},
		{"the user pauses or resumes the cluster", func(r *rapid.T) { w.pause(rapid.Bool().Draw(r, "paused")) }},
		{"the EtcdCluster is deleted and its manifest applied again", func(r *rapid.T) {
			w.applyAgain(rapid.SampledFrom([]string{background, orphan}).Draw(r, "how"))
		}},
	}
}

// copyTroubles are what happens to the restore Pod, its volume and the operator.
func copyTroubles(w *world) []action {
	eachCopier := func(do func(*corev1.Pod)) {
		for _, pod := range all[*corev1.Pod](w.store) {
			if isCopier(pod) {
				do(pod)
			}
		}
	}
	return []action{
		{"the copy is killed", func(*rapid.T) {
			eachCopier(func(pod *corev1.Pod) {
				if p := w.move.programOf(pod); p != nil && w.kube.runs(pod.Spec.NodeName) {
					p.stop()
					p.err = errKilled
					p.exit(pod)
				}
			})
		}},
		{"the restore Pod is deleted", func(r *rapid.T) {
			force := rapid.Bool().Draw(r, "by force")
			eachCopier(func(pod *corev1.Pod) {
				w.log("someone deletes Pod %s, by force: %t", pod.Name, force)
				must(w.store.remove(refOf(pod), nil, force))
			})
		}},
		{"the node of the restore Pod fails", func(r *rapid.T) {
			cut := rapid.Bool().Draw(r, "it is only cut off")
			eachCopier(func(pod *corev1.Pod) {
				if node := pod.Spec.NodeName; node != "" && cut {
					w.partition(node, true)
				} else if node != "" {
					w.kube.powerOff(node)
				}
			})
		}},
		{"the PVC of the copy is deleted", func(*rapid.T) { w.deleteRestoredCopy() }},
		{"a fault meets one of the next calls", func(r *rapid.T) {
			f := drawFault(r)
			f.at = rapid.SampledFrom([]string{"update ConfigMap", "lift", "create Pod", "patch", "delete"}).Draw(r, "call")
			f.in = rapid.IntRange(1, 3).Draw(r, "such calls from now")
			w.faults = append(w.faults, f)
		}},
		{"the watch of a kind stands still", func(r *rapid.T) {
			w.standStill(rapid.SampledFrom(watched()).Draw(r, "kind"), rapid.IntRange(1, 12).Draw(r, "times"))
		}},
	}
}
