package sim

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/etcd"
)

func (w *world) beginTakeover(members int, replicas int32) {
	w.takeover = newTakeover(members)
	create(w, replicas, false)
	w.editSpec("adopt", func(s *v1alpha1.EtcdClusterSpec) { s.Adopt = &v1alpha1.AdoptSpec{Endpoints: []string{sourceService}} })
}

func (w *world) settleTakeover() {
	if w.leaveTakeoverAlone(); !w.failed() {
		w.finishTakeover()
	}
	if !w.failed() && !w.takeover.abandoned {
		w.checkReturnIsReported()
	}
	w.log("the user removes the source for good")
	w.stopSource(true, w.takeover.current().members...)
	w.removeAdopt()
	if w.takeover.over = true; !w.failed() {
		settle(w)
	}
}

// endGoroutines stops the goroutines of a schedule.
func (w *world) endGoroutines() {
	if w.endOperations(); w.takeover == nil {
		return
	}
	for _, p := range slices.Clone(w.takeover.programs) {
		p.end()
	}
}

// takeoverStages each follow the status up to a stage of the takeover, or for as long as an undisturbed one takes.
func takeoverStages(w *world) []action {
	until := func(what string, reached func() bool) action {
		return action{"until " + what, 3, takingOver, func(*draws) {
			for n := 0; n < 50 && !reached() && !w.takeover.launched && !w.failed(); n++ {
				w.followStatus()
				w.steps(1)
			}
			w.log("%s: %t", what, reached())
		}}
	}
	copying := func(final bool, is func(*program) bool) func() bool {
		return func() bool {
			return slices.ContainsFunc(w.takeover.programs, func(p *program) bool {
				return final == (option(p.pod, "--take-over=") != "") && is(p)
			})
		}
	}
	starts := func(*program) bool { return true }
	return []action{
		until("a trial copy starts", copying(false, starts)),
		until("the status asks for consent", func() bool { return w.asked() == v1alpha1.ReasonTakeOverReady }),
		until("the final copy starts", copying(true, starts)),
		until("the source is fenced", copying(true, func(*program) bool { return w.takeover.current().fenced() })),
		until("the final copy is downloaded", copying(true, func(p *program) bool { return p.copied != nil })),
		until("the final copy is on the volume", copying(true, func(p *program) bool { return p.report.Source != nil })),
		until("the status asks to stop the source", func() bool { return w.asked() == v1alpha1.ReasonStopSource }),
		until("the source is stopping", func() bool { return !w.takeover.current().quorate() }),
		until("the latch is switched", func() bool { return w.takeover.taken != nil }),
	}
}

// takeoverActions disturb a new cluster that takes over a running etcd.
func takeoverActions(w *world) []action {
	return slices.Concat(takeoverStages(w), sourceActions(w), consentActions(w), copyFaults(w), rollBackActions(w))
}

// sourceActions are what happens to the source.
func sourceActions(w *world) []action {
	all := func() []*sourceMember { return w.takeover.current().members }
	one := func(r *draws) *sourceMember {
		return pickNamed(r, "member", all(), func(m *sourceMember) string { return m.name })
	}
	noSpace := etcd.Alarm{MemberID: 1, Type: etcd.AlarmNoSpace}
	return []action{
		{"the source is stopped", 2, takingOver, func(r *draws) { w.stopSource(flip(r, "at once"), all()...) }},
		{"a member of the source is stopped", 2, takingOver, func(r *draws) { w.stopSource(flip(r, "at once"), one(r)) }},
		{"all members of the source but one are stopped", 2, takingOver, func(*draws) { w.stopSource(true, all()[1:]...) }},
		{"the source is started again", 2, takingOver, func(*draws) { w.startSource(all()...) }},
		{"a member of the source is started again", 2, takingOver, func(r *draws) { w.startSource(one(r)) }},
		{"another cluster replaces the source", 2, takingOver, func(*draws) { w.replaceSource() }},
		{"the source comes back empty", 2, takingOver, func(*draws) { w.wipeSource() }},
		{"the source raises an alarm", 2, takingOver, func(r *draws) {
			alarm := pick(r, "alarm", []etcd.Alarm{noSpace, {MemberID: 1, Type: etcd.AlarmCorrupt}})
			if s := w.takeover.current(); s.quorate() {
				w.log("cluster %x raises %v", s.id, alarm)
				if s.raise(alarm); s.fenced() && alarm == noSpace {
					s.disarmed = append(s.disarmed, w.now)
				}
			}
		}},
		{"the source's users change", 2, takingOver, func(*draws) {
			if s := w.takeover.current(); s.quorate() {
				w.log("the users of cluster %x change", s.id)
				s.users++
			}
		}},
		{"the fence is disarmed by hand", 2, takingOver, func(*draws) { w.disarmByHand() }},
		{"the fence is disarmed by hand, and the source is stopped", 2, takingOver, func(r *draws) {
			w.disarmByHand()
			w.stopSource(flip(r, "at once"), all()...)
		}},
		{"the operator is down while the source is stopped", 2, takingOver, func(*draws) {
			w.stopSource(false, all()...)
			w.restart(0)
		}},
		{"the operator is down past the deadline, and someone ends the pause", 2, takingOver, func(r *draws) {
			w.now = w.now.Add(2 * time.Minute)
			if flip(r, "by disarming the fence") {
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
		{"the user consents", 2, takingOver, func(*draws) { w.consent() }},
		{"the user consents to another cluster", 2, takingOver, func(r *draws) {
			w.consentTo(pick(r, "ID", []uint64{0x123456789abcdef, w.takeover.sources[1].id}))
		}},
		{"the user withdraws the consent", 2, takingOver, func(*draws) { w.withdrawConsent() }},
		{"the user withdraws the consent, and gives it again", 2, takingOver, func(r *draws) {
			w.withdrawConsent()
			w.workFor(drawPeriod(r, w, 1, 6))
			w.consent()
		}},
		{"the user withdraws the consent in the middle of a call", 2, takingOver, func(r *draws) {
			w.faults = append(w.faults, aim(r, w, fault{
				meanwhile: &interruption{name: "the user withdraws the consent", do: w.withdrawConsent},
			}, 6))
		}},
		{"the user lists the source's Services", 4, takingOver, func(r *draws) { w.listAliases(flip(r, "with a hook")) }},
		{"the user removes spec.adopt", 2, takingOver, func(*draws) { w.removeAdopt() }},
		{"the user edits maxPause", 2, takingOver, func(r *draws) {
			w.setMaxPause(pick(r, "maxPause", []time.Duration{5 * time.Second, 5 * time.Minute}))
		}},
		{"the user pauses or resumes the takeover", 2, takingOver, func(r *draws) { w.pause(flip(r, "paused")) }},
		{"the EtcdCluster is deleted during the takeover, and applied again", 2, takingOver | sameUsers, func(r *draws) { drawApplyAgain(r, w) }},
		{"the faults end, and the user finishes the takeover", 3, takingOver, func(*draws) { w.converge() }},
		{"no one acts for minutes", 2, takingOver, func(*draws) { minutesPass(w, 2) }},
	}
}

// copyFaults affect the restore Pod, its volume and the operator.
func copyFaults(w *world) []action {
	eachCopier := func(do func(*corev1.Pod)) {
		for _, pod := range all[*corev1.Pod](w.store) {
			if isCopier(pod) {
				do(pod)
			}
		}
	}
	return []action{
		{"the copy is killed", 2, takingOver, func(*draws) {
			eachCopier(func(pod *corev1.Pod) {
				if p := w.takeover.programOf(pod); p != nil && w.kube.runs(pod.Spec.NodeName) {
					p.stop()
					p.err = errKilled
					p.exit(pod)
				}
			})
		}},
		{"the restore Pod is deleted", 2, takingOver, func(r *draws) {
			force := flip(r, "by force")
			eachCopier(func(pod *corev1.Pod) {
				w.log("someone deletes Pod %s, by force: %t", pod.Name, force)
				must(w.store.remove(refOf(pod), nil, force))
			})
		}},
		{"the node of the restore Pod fails", 2, takingOver, func(r *draws) {
			cut := flip(r, "it is only cut off")
			eachCopier(func(pod *corev1.Pod) {
				if node := pod.Spec.NodeName; node != "" && cut {
					w.partition(node, true)
				} else if node != "" {
					w.kube.powerOff(node)
				}
			})
		}},
		{"the PVC of the copy is deleted", 2, takingOver, func(*draws) { w.deleteRestoredCopy() }},
		{"a fault meets one of the next calls", 2, takingOver, func(r *draws) {
			at := pick(r, "call", []string{"update ConfigMap", "lift", "create Pod", "patch", "delete"})
			w.faults = append(w.faults, drawFault(r, w, at, 3))
		}},
	}
}
