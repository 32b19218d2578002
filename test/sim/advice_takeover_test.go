package sim

import (
	"slices"
	"strconv"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/test/advice"
)

// takeoverWorld is a new cluster of one member that takes over a source of three.
type takeoverWorld struct {
	*advised
	old *source
}

func beginTakeover(t *testing.T, edits ...specEdit) takeoverWorld {
	t.Helper()
	w := emptyWorld(t, 3)
	t.Cleanup(w.endGoroutines)
	w.takeover = newTakeover(3)
	w.apply(1, append([]specEdit{func(s *v1alpha1.EtcdClusterSpec) {
		s.Adopt = &v1alpha1.AdoptSpec{Endpoints: []string{sourceService}, MaxPause: &metav1.Duration{Duration: 20 * time.Minute}}
	}}, edits...)...)
	return takeoverWorld{w, w.takeover.current()}
}

// continueTakeover does only what an undisturbed takeover asks for, so that it hides no fix that is missing.
func (w takeoverWorld) continueTakeover() {
	switch w.asked() {
	case v1alpha1.ReasonTakeOverReady:
		w.consent()
	case v1alpha1.ReasonStopSource:
		w.stopSource(false, w.takeover.current().members...)
	}
}

// until moves on until the status asks for the reason.
func (w takeoverWorld) until(reason string) {
	w.t.Helper()
	w.await(reason, func() bool {
		if w.asked() == reason {
			return true
		}
		w.continueTakeover()
		return false
	})
}

// fixes follows the action, and then finishes the takeover.
func (w takeoverWorld) fixes(proof *advice.Proof, fix func(text string), parts ...*advice.Proof) {
	w.t.Helper()
	w.follow(proof, func(text string) {
		fix(text)
		w.platform = w.continueTakeover
	}, parts...)
	if !w.takeover.abandoned {
		w.checkTakenOver()
	}
}

func (w takeoverWorld) tookOver() {
	w.t.Helper()
	w.platform = w.continueTakeover
	w.rest()
	w.platform = func() {}
}

func (w takeoverWorld) repeatTrial(text string) {
	deleteNamed(w.world, "Pod", w.named(text, "delete pod "))
}

func (w takeoverWorld) setMaxPauseAs(text string) {
	d, err := time.ParseDuration(w.named(text, `"maxPause":"`))
	must(err)
	w.setMaxPause(d)
}

func authenticating(s *v1alpha1.EtcdClusterSpec) {
	s.Access = &v1alpha1.AccessSpec{Authentication: new(v1alpha1.AuthenticationEnabled)}
}

func TestTakeoverAdvice_Trial(t *testing.T) {
	t.Parallel()
	t.Run("the source is down", func(t *testing.T) {
		w := beginTakeover(t)
		w.stopSource(true, w.old.members...)
		w.fixes(advice.Follows(t, reasons.CheckPathToSource), func(text string) {
			w.startSource(w.old.members...)
			w.repeatTrial(text)
		})
	})
	t.Run("the Pod has no node", func(t *testing.T) {
		w := beginTakeover(t)
		for _, node := range view[*corev1.Node](w.store) {
			w.kube.powerOff(node.Name)
		}
		w.fixes(advice.Follows(t, reasons.Unschedulable.Action), func(string) { w.reviveNodes() })
	})
	t.Run("the Pod does not start", func(t *testing.T) {
		w := beginTakeover(t)
		w.cannotRun("ContainerCreating", "", isSeedPod)
		w.fixes(advice.Follows(t, reasons.UnblockTrialPod), w.clearObstacles)
	})
	t.Run("the copy is refused", func(t *testing.T) {
		w := beginTakeover(t)
		w.old.raise(etcd.Alarm{MemberID: 1, Type: etcd.AlarmNoSpace})
		w.fixes(advice.Follows(t, reasons.RetryCopy), func(text string) {
			w.disarmByHand()
			w.repeatTrial(text)
		})
	})
	t.Run("the Secret is missing", func(t *testing.T) {
		w := beginTakeover(t, func(s *v1alpha1.EtcdClusterSpec) { s.Adopt.ClientSecret = &v1alpha1.AdoptSecret{Name: "old"} })
		w.fixes(advice.Follows(t, reasons.CorrectSourceCredentials), func(string) {
			must(w.store.create(&corev1.Secret{Namespace: namespace, Name: "old"}))
		})
	})
	t.Run("a member was down in the trial", func(t *testing.T) {
		w := beginTakeover(t)
		w.stopSource(true, w.old.members[2])
		w.fixes(advice.Follows(t, reasons.CompleteSourceEndpoints), func(text string) {
			w.startSource(w.old.members...)
			w.repeatTrial(text)
		}, advice.Follows(t, reasons.RetryAfterSourceFix))
	})
	t.Run("only the source has authentication", func(t *testing.T) {
		w := beginTakeover(t, managedTLS)
		w.old.authentication = true
		w.admitTenants() // their controllers manage authentication
		w.fixes(advice.Follows(t, reasons.EnableAuthenticationLikeSource), w.editing(authenticating))
	})
	t.Run("only the spec has authentication", func(t *testing.T) {
		w := beginTakeover(t, managedTLS, authenticating)
		w.fixes(advice.Follows(t, reasons.RemoveUntilTakenOver),
			w.editing(func(s *v1alpha1.EtcdClusterSpec) { s.Access = nil }))
	})
	t.Run("the cluster already has data", func(t *testing.T) {
		w := atRestWith(t, 1)
		w.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Adopt = &v1alpha1.AdoptSpec{Endpoints: []string{sourceService}} })
		w.follow(advice.Follows(t, reasons.RemoveAdopt),
			w.editing(func(s *v1alpha1.EtcdClusterSpec) { s.Adopt = nil }))
	})
}

func TestTakeoverAdvice_SpecAgainstTrial(t *testing.T) {
	t.Parallel()
	t.Run("the copy does not fit into maxPause", func(t *testing.T) {
		w := beginTakeover(t)
		w.setMaxPause(5 * time.Second)
		proof := advice.Follows(t, reasons.IncreaseMaxPause)
		w.setMaxPauseAs(w.asks(proof))
		w.tookOver() // at once, because time passes faster the longer a test waits
		w.recovers(proof)
	})
	t.Run("a value is too large", func(t *testing.T) {
		w := beginTakeover(t)
		w.old.view.LargestValue = 1_900_000
		w.fixes(advice.Follows(t, reasons.MatchMaxRequestBytes), func(text string) {
			w.edit(inEtcd(func(e *v1alpha1.EtcdOptions) {
				e.ExtraArgs = []v1alpha1.ExtraArg{{Name: "max-request-bytes", Value: w.named(text, "or to ")}}
			}))
		})
	})
	t.Run("the server certificate lacks a name", func(t *testing.T) {
		w := beginTakeover(t, func(s *v1alpha1.EtcdClusterSpec) {
			s.ClientService = &v1alpha1.ClientServiceSpec{Aliases: []string{"old"}}
			s.TLS = &v1alpha1.TLSSpec{
				Mode: new(v1alpha1.TLSSecrets), Secrets: &v1alpha1.SecretsTLS{Peer: "peer", Server: "server", Client: "client"},
			}
		})
		name := "old." + namespace + ".svc"
		w.old.view.Hosts = []string{name}
		issue := w.ownCAs()
		issue(state.PeerCertificate)
		issue(state.ClientCertificate)
		issue(state.ServerCertificate)
		w.fixes(advice.Follows(t, reasons.AddSourceNames), func(string) {
			issue(state.ServerCertificate, name)
		})
	})
	t.Run("a rollback is requested too early", func(t *testing.T) {
		w := beginTakeover(t)
		w.askRollBack(true)
		w.fixes(advice.Follows(t, reasons.RemoveRollBack), func(string) { w.askRollBack(false) })
	})
}

// ownCAs returns a function that issues a certificate with more names into the Secret that is named after it.
func (w takeoverWorld) ownCAs() func(state.CertificateName, ...string) {
	cas := map[state.Side]pki.Pair{}
	for _, side := range []state.Side{state.PeerSide, state.ClientSide} {
		ca, err := pki.NewCA("own "+string(side), w.now, 10*365*24*time.Hour)
		must(err)
		cas[side] = ca
	}
	return func(name state.CertificateName, more ...string) {
		request := certs.CertificateRequest(w.cluster(), name, nil, 0)
		request.DNSNames = slices.Concat(request.DNSNames, more)
		if request.CommonName == "" {
			request.CommonName = string(name)
		}
		pair, err := pki.Issue(cas[name.Side()], request, w.now)
		must(err)
		deleteNamed(w.world, "Secret", string(name))
		must(w.store.create(&corev1.Secret{
			Namespace: namespace, Name: string(name),
			Data: map[string][]byte{"ca.crt": cas[name.Side()].Cert, "tls.crt": pair.Cert, "tls.key": pair.Key},
		}))
	}
}

func TestTakeoverAdvice_Consent(t *testing.T) {
	t.Parallel()
	t.Run("nothing is wrong", func(t *testing.T) {
		w := beginTakeover(t)
		consent, stop := advice.Follows(t, reasons.TakeOver), advice.Follows(t, reasons.StopFencedSource)
		id, err := strconv.ParseUint(w.named(w.asks(consent), "takeOver to "), 16, 64)
		must(err)
		w.consentTo(id)
		w.follow(stop, func(string) { w.stopSource(false, w.old.members...) })
		w.recovers(consent)
	})
	t.Run("it names another cluster", func(t *testing.T) {
		w := beginTakeover(t)
		w.consentTo(0x123)
		w.fixes(advice.Follows(t, reasons.CheckSourceEndpoints), func(string) { w.consent() })
	})
	t.Run("the operator cannot reach the source", func(t *testing.T) {
		w := beginTakeover(t)
		w.old.cutOff = true
		w.fixes(advice.Follows(t, reasons.CheckSourceMembers), func(string) { w.old.cutOff = false })
	})
	t.Run("the operator cannot sign in", func(t *testing.T) {
		w := beginTakeover(t)
		w.old.denies = true
		w.consentTo(w.old.id)
		w.fixes(advice.Follows(t, reasons.CheckSourceQuorum), func(string) { w.old.denies = false })
	})
	t.Run("the source raises an alarm after the trial", func(t *testing.T) {
		w := beginTakeover(t)
		w.until(v1alpha1.ReasonTakeOverReady)
		w.old.raise(etcd.Alarm{MemberID: 1, Type: etcd.AlarmNoSpace})
		w.consent()
		w.fixes(advice.Follows(t, reasons.ResolveAtSource), func(string) { w.disarmByHand() })
	})
}

func TestTakeoverAdvice_Pause(t *testing.T) {
	t.Parallel()
	t.Run("the final copy fails", func(t *testing.T) {
		w := beginTakeover(t)
		w.until(v1alpha1.ReasonTakeOverReady)
		w.consent()
		w.await("the consent is recorded", func() bool { return w.takeoverStatus().FenceID != nil })
		w.stopSource(true, w.old.members[2])
		w.fixes(advice.Follows(t, reasons.CancelTakeover), func(string) {
			w.withdrawConsent()
			w.startSource(w.old.members...)
		})
	})
	t.Run("the source is not stopped in time", func(t *testing.T) {
		w := beginTakeover(t)
		w.until(v1alpha1.ReasonStopSource)
		w.fixes(advice.Follows(t, reasons.RetryTakeover),
			func(string) { w.withdrawConsent() })
	})
	t.Run("a user changes roles behind the fence", func(t *testing.T) {
		w := beginTakeover(t, managedTLS, authenticating)
		w.old.authentication = true
		w.admitTenants() // their controllers manage authentication
		w.until(v1alpha1.ReasonStopSource)
		w.old.users++
		w.fixes(advice.Follows(t, reasons.ReviewSourceUsers), func(string) {
			w.old.users++ // the change is reverted
			w.withdrawConsent()
		})
	})
	t.Run("the fence is lifted by hand", func(t *testing.T) {
		w := beginTakeover(t)
		w.until(v1alpha1.ReasonStopSource)
		w.disarmByHand()
		w.fixes(advice.Follows(t, reasons.CheckSourceBeforeDeletingCopy), func(text string) {
			deleteNamed(w.world, "PersistentVolumeClaim", w.named(text, "delete pvc "))
			w.until(v1alpha1.ReasonTakeOverCanceled)
			w.withdrawConsent()
		})
	})
	t.Run("the source is stopped when the takeover is canceled", func(t *testing.T) {
		w := beginTakeover(t)
		w.until(v1alpha1.ReasonStopSource)
		w.withdrawConsent()
		w.stopSource(true, w.old.members...)
		w.fixes(advice.Follows(t, reasons.SourceStillFenced.Action), func(string) { w.bringSourceBack() })
	})
	t.Run("the cluster is paused behind the fence", func(t *testing.T) {
		w := beginTakeover(t)
		w.until(v1alpha1.ReasonStopSource)
		w.pause(true)
		w.fixes(advice.Follows(t, reasons.LiftFenceManually), func(string) { w.pause(false) })
	})
	t.Run("the node of the copy fails", func(t *testing.T) {
		w := beginTakeover(t)
		w.until(v1alpha1.ReasonTakeOverReady)
		w.consent()
		w.await("the fence", w.old.fenced)
		pod := w.takeover.programs[0].pod
		w.kube.powerOff(pod.Spec.NodeName)
		w.withdrawConsent()
		w.fixes(advice.Follows(t, reasons.ForceDeleteCopyPod), func(text string) {
			must(w.store.remove(ref{"Pod", namespace, w.named(text, "delete pod ")}, nil, true))
		})
	})
	t.Run("the operator is down past the deadline", func(t *testing.T) {
		w := beginTakeover(t)
		w.until(v1alpha1.ReasonStopSource)
		w.now = w.now.Add(time.Hour)
		w.stopSource(true, w.old.members...)
		w.restart(0)
		w.fixes(advice.Follows(t, reasons.StartSourceIfUnsure), w.setMaxPauseAs)
	})
}

func TestTakeoverAdvice_AfterSwitch(t *testing.T) {
	t.Parallel()
	t.Run("the source accepts writes before the first member starts", func(t *testing.T) {
		w := beginTakeover(t)
		w.until(v1alpha1.ReasonStopSource)
		w.stopSource(true, w.old.members...)
		for n := 0; w.copyOf(w.latch().Token) == nil; n++ {
			if w.operators[0].cache.sync(); n == 20 {
				t.Fatal("the latch is not switched")
			}
			w.useSource()
			w.reconcile(0)
		}
		w.tick()
		w.bringSourceBack()
		w.disarmByHand()
		w.fixes(advice.Follows(t, reasons.KeepUsingSource), func(string) {
			w.stopSource(true, w.old.members...)
			w.removeAdopt()
		})
	})
	t.Run("the source runs again", func(t *testing.T) {
		w := beginTakeover(t)
		w.tookOver()
		w.bringSourceBack()
		w.follow(advice.Follows(t, reasons.SourceRunning.Action), func(string) {
			w.stopSource(true, w.old.members...)
		})
	})
	t.Run("the source of a rollback has lost its data", func(t *testing.T) {
		w := beginTakeover(t)
		w.tookOver()
		w.askRollBack(true)
		w.until(v1alpha1.ReasonStartSource)
		w.wipeSource()
		w.follow(advice.Follows(t, reasons.CheckSourceAfterRollback), func(string) {
			w.stopSource(true, w.takeover.current().members...)
			w.askRollBack(false)
		})
	})
}

func TestTakeoverAdvice_RollBack(t *testing.T) {
	t.Parallel()
	rollingBack := func(t *testing.T) takeoverWorld {
		t.Helper()
		w := beginTakeover(t)
		w.tookOver()
		w.setMaxPause(time.Minute)
		w.askRollBack(true)
		return w
	}
	cancel := func(w takeoverWorld) {
		w.askRollBack(false)
		w.stopSource(true, w.old.members...)
	}
	t.Run("the source cannot start", func(t *testing.T) {
		w := rollingBack(t)
		w.follow(advice.Follows(t, reasons.CancelRollback), func(string) { cancel(w) })
	})
	t.Run("a member does not stop", func(t *testing.T) {
		w := rollingBack(t)
		w.holdMembers(true)
		w.bringSourceBack()
		w.follow(advice.Follows(t, reasons.RollBackOverdue.Action), func(string) {
			cancel(w)
			w.holdMembers(false)
		})
	})
	t.Run("the record is lost", func(t *testing.T) {
		w := rollingBack(t)
		deleteNamed(w.world, "ConfigMap", w.recoveries()[0].Object)
		w.follow(advice.Follows(t, reasons.DecideWithoutRecord), func(string) { w.removeAdopt() })
	})
}

func TestTakeoverAdvice_PreviousData(t *testing.T) {
	t.Parallel()
	replacing := func(t *testing.T) takeoverWorld {
		t.Helper()
		w := beginTakeover(t, func(s *v1alpha1.EtcdClusterSpec) { s.Adopt = nil })
		for _, name := range []string{"data-old-0", "data-other-old-0"} {
			must(w.store.create(&corev1.PersistentVolumeClaim{Namespace: namespace, Name: name}))
		}
		modify(w.advised, clusterName, func(c *v1alpha1.EtcdCluster) {
			c.Annotations = map[string]string{v1alpha1.AnnotationPreviousVolumes: "data-demo, data-old"}
		})
		return w
	}
	t.Run("it is taken over", func(t *testing.T) {
		w := replacing(t)
		w.fixes(advice.Follows(t, reasons.PreviousData.Action), w.editing(func(s *v1alpha1.EtcdClusterSpec) {
			s.Adopt = &v1alpha1.AdoptSpec{Endpoints: []string{sourceService}, MaxPause: &metav1.Duration{Duration: time.Hour}}
		}))
	})
	t.Run("it is ignored", func(t *testing.T) {
		w := replacing(t)
		w.fixes(advice.Follows(t, reasons.PreviousData.Action), func(string) {
			w.takeover.abandoned = true
			modify(w.advised, clusterName, func(c *v1alpha1.EtcdCluster) { c.Annotations = nil })
		})
	})
}
