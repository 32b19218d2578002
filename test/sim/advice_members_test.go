package sim

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/test/advice"
)

// etcdctl runs a call against the first member that accepts it.
func (w *advised) etcdctl(call func(context.Context, etcd.Client) error) {
	w.t.Helper()
	err := errors.New("no member serves")
	for _, pod := range w.servingPods() {
		c, dialErr := w.etcd.Dialer().Client(etcd.Target{Cluster: manualCaller, PodUID: string(pod.UID), Address: w.kube.address(pod)})
		must(dialErr)
		if err = call(w.t.Context(), c); err == nil {
			return
		}
	}
	w.t.Fatalf("etcdctl: %v", err)
}

func (w *advised) removeByHand(name string) {
	w.t.Helper()
	id, err := metadata.ParseID(w.memberID(name))
	must(err)
	w.wait(15 * time.Second) // etcd refuses until the members have been connected for a while
	w.etcdctl(func(ctx context.Context, c etcd.Client) error { return c.Remove(ctx, id) })
}

// firewall blocks or allows the traffic between one member and the others that are named.
func (w *advised) firewall(blocks bool, name string, others ...string) {
	for _, other := range others {
		w.etcd.Separate(string(w.pod(name).UID), string(w.pod(other).UID), blocks)
	}
}

// roles returns the leader and the followers.
func (w *advised) roles() (leader string, followers []string) {
	status := w.cluster().Status
	for _, m := range status.Members {
		if m.Name != *status.Leader {
			followers = append(followers, m.Name)
		}
	}
	return *status.Leader, followers
}

func TestAdvice_OperatorCannotReachMembers(t *testing.T) {
	w := atRestWith(t, 1)
	w.hide(w.pod("demo-0"), true)
	w.follow(advice.Follows(t, reasons.Unreachable.Action), func(string) { w.hide(w.pod("demo-0"), false) })
}

func TestAdvice_OperatorCannotReachOneMember(t *testing.T) {
	w := atRestWith(t, 3)
	_, followers := w.roles()
	w.hide(w.pod(followers[0]), true)
	w.follow(advice.Follows(t, reasons.CheckPathToMember), func(string) { w.hide(w.pod(followers[0]), false) })
}

func TestAdvice_FollowersDisconnected(t *testing.T) {
	w := atRestWith(t, 3)
	_, followers := w.roles()
	w.firewall(true, followers[0], followers[1])
	w.wait(2 * time.Minute) // until their connections have timed out
	w.annotate(v1alpha1.AnnotationPreferredLeader, followers[0])
	w.follow(advice.Follows(t, reasons.ConnectPeers), func(string) { w.firewall(false, followers[0], followers[1]) })
}

func TestAdvice_MemberIsolated(t *testing.T) {
	isolated := func(t *testing.T) (*advised, func(bool)) {
		w := atRestWith(t, 3)
		leader, followers := w.roles()
		volume := pvcOf(w.pod(followers[0]))
		block := func(on bool) {
			w.platform = func() { // the rule outlasts the restart that moves the member's clients
				if pod, exists := get[*corev1.Pod](w.store, namespace, followers[0]); exists && pvcOf(pod) == volume {
					w.firewall(on, followers[0], leader, followers[1])
				}
			}
			w.platform()
		}
		block(true)
		return w, block
	}
	t.Run("the firewall is opened", func(t *testing.T) {
		w, block := isolated(t)
		w.follow(advice.Follows(t, reasons.ReconnectMember), func(string) { block(false) })
	})
	t.Run("the member restarts before it was seen without a leader", func(t *testing.T) {
		w, block := isolated(t)
		_, followers := w.roles()
		w.deletePods(followers[0])
		w.follow(advice.Follows(t, reasons.ReconnectMember), func(string) { block(false) })
	})
	t.Run("the member is replaced", func(t *testing.T) {
		w, _ := isolated(t)
		w.tolerate("is removed, although it serves") // the invariant does not know the firewall
		w.follow(advice.Follows(t, reasons.ReplaceIfUnfixable), w.replaceWithPlugin)
	})
}

func TestAdvice_AllMembersIsolated(t *testing.T) {
	w := atRestWith(t, 3)
	block := func(on bool) {
		w.firewall(on, "demo-0", "demo-1", "demo-2")
		w.firewall(on, "demo-1", "demo-2")
	}
	block(true)
	w.follow(advice.Follows(t, reasons.CheckPathBetweenMembers), func(string) { block(false) })
}

func TestAdvice_PausedWithoutQuorum(t *testing.T) {
	w := atRestWith(t, 3)
	w.pause(true)
	w.deletePods("demo-0", "demo-1")
	w.follow(advice.Follows(t, reasons.ResumeCluster), func(string) { w.pause(false) })
}

func TestAdvice_FinalizerHoldsPod(t *testing.T) {
	w := atRestWith(t, 3)
	modify(w, "demo-1", func(p *corev1.Pod) { p.Finalizers = []string{"example.com/hold"} })
	w.deletePods("demo-1")
	w.follow(advice.Follows(t, reasons.RemoveFinalizer), func(string) { w.obey() })
}

func TestAdvice_FinalizerHoldsRemovedMember(t *testing.T) {
	w := atRestWith(t, 3)
	modify(w, "demo-2", func(p *corev1.Pod) { p.Finalizers = []string{"example.com/hold"} })
	scale(w.world, 1)
	w.follow(advice.Follows(t, reasons.AwaitFinalizers), func(string) { w.run("patch pod", "demo-2") })
}

func TestAdvice_RemovedMemberOnDeadNodeWithoutNodePermission(t *testing.T) {
	w := atRestWith(t, 3)
	w.operators[0].reconciler.Observer.Nodes = false
	w.kube.powerOff(w.pod("demo-2").Spec.NodeName)
	scale(w.world, 1)
	w.follow(advice.Follows(t, reasons.ForceDeleteRemovedPod), func(string) {
		must(w.store.remove(ref{"Pod", namespace, "demo-2"}, nil, true))
	})
}

func TestAdvice_NodeOfOnlyMemberDown(t *testing.T) {
	w := atRestWith(t, 1)
	node := w.pod("demo-0").Spec.NodeName
	w.kube.powerOff(node)
	w.follow(advice.Follows(t, reasons.BringNodeBack), func(text string) { w.kube.powerOn(w.named(text, "Bring node ")) })
}

func TestAdvice_DeadNodeHoldsUpHibernation(t *testing.T) {
	w := atRestWith(t, 3)
	w.kube.powerOff(w.pod("demo-2").Spec.NodeName)
	w.hibernate(true)
	w.follow(advice.Follows(t, reasons.TaintDeadNode), func(text string) {
		w.kube.taintOutOfService(w.named(text, "If node "), true)
	})
}

func TestAdvice_NoRoomForReplacement(t *testing.T) {
	for name, fix := range map[string]func(w *advised, node, text string){
		"the node returns": func(w *advised, node, _ string) { w.kube.powerOn(node) },
		"a node is added":  func(w *advised, _, _ string) { w.joinNode() },
		"an autoscaler waits for a Pod": func(w *advised, _, text string) {
			w.replaceAs(text)
			if w.wait(3 * time.Minute); w.pod("demo-2").Spec.NodeName == "" {
				w.joinNode()
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := atRestWith(t, 3)
			dead := w.pod("demo-2").Spec.NodeName
			for _, node := range w.kube.nodes {
				w.kube.cordon(node, node != dead)
			}
			w.kube.powerOff(dead)
			w.follow(advice.Follows(t, reasons.MakeRoomOrReplace), func(text string) { fix(w, dead, text) })
		})
	}
}

func TestAdvice_VolumeOnNodeOutOfService(t *testing.T) {
	w := atRestWith(t, 1)
	node := w.pod("demo-0").Spec.NodeName
	w.fenceNode(node, false)
	w.follow(advice.Follows(t, reasons.BringVolumeNodeBack), func(string) { w.rejoin(node) })
}

func TestAdvice_DefragmentationOnSlowDisk(t *testing.T) {
	w := atRestWith(t, 3)
	_, followers := w.roles()
	w.stick(w.pod(followers[0]), defragmenting)
	w.follow(advice.Follows(t, reasons.CheckLoadingMember), func(string) { w.stick(w.pod(followers[0]), "") })
}

func TestAdvice_DiskHangs(t *testing.T) {
	w := atRestWith(t, 3)
	w.stick(w.pod("demo-1"), diskHangs)
	w.follow(advice.Follows(t, reasons.CheckMemberDiskAndNetwork), w.replaceAs)
}

func TestAdvice_OnlyMemberStuck(t *testing.T) {
	t.Run("it can be killed", func(t *testing.T) {
		w := atRestWith(t, 1)
		w.stick(w.pod("demo-0"), diskHangs)
		w.follow(advice.Follows(t, reasons.RestartPod), func(text string) {
			w.stick(w.pod("demo-0"), frozen)
			w.deletePods(w.named(text, "delete pod "))
		})
	})
	t.Run("it cannot be killed", func(t *testing.T) {
		w := atRestWith(t, 1)
		pod := w.pod("demo-0")
		w.stick(pod, diskHangs)
		w.deletePods(pod.Name)
		w.follow(advice.Follows(t, reasons.CheckHungDisk), func(string) {
			w.kube.powerOff(pod.Spec.NodeName)
			w.stick(pod, "")
			w.kube.powerOn(pod.Spec.NodeName)
		})
	})
}

func TestAdvice_EphemeralMemberHung(t *testing.T) {
	hung := func(t *testing.T, replicas int32) *advised {
		w := atRestWith(t, replicas, inMemory)
		modify(w, "demo-0", func(p *corev1.Pod) { p.Spec.Containers[0].LivenessProbe = nil }) // as in an earlier release
		w.stick(w.pod("demo-0"), frozen)
		return w
	}
	t.Run("among others", func(t *testing.T) {
		w := hung(t, 3)
		w.follow(advice.Follows(t, reasons.ReplaceRedundantMember), w.replaceAs)
	})
	t.Run("alone", func(t *testing.T) {
		w := hung(t, 1)
		w.follow(advice.Follows(t, reasons.RestartContainer), func(string) { w.obey() })
	})
}

func TestAdvice_NoProgressWithoutSuspect(t *testing.T) {
	w := atRestWith(t, 3)
	down := true
	w.always(func() { // the disruption controller
		for _, pdb := range all[*policyv1.PodDisruptionBudget](w.store) {
			if down {
				pdb.Status.ObservedGeneration = 0
				w.store.put(pdb)
			}
		}
	})
	w.restartAll()
	w.follow(advice.Follows(t, reasons.NoProgress.Action), func(string) {
		w.shows("PodDisruptionBudget")
		down = false
	})
}

func TestAdvice_ManualRepair(t *testing.T) {
	t.Run("of a lost member", func(t *testing.T) {
		w := atRestWith(t, 3, manualRepair)
		w.suffer(w.pod("demo-1"), volumeWiped)
		w.follow(advice.Follows(t, reasons.ReplaceMember), w.replaceAs)
	})
	t.Run("of a member whose PVC is being deleted", func(t *testing.T) {
		w := atRestWith(t, 3, manualRepair)
		w.suffer(w.pod("demo-1"), pvcDeleted)
		w.follow(advice.Follows(t, reasons.MoveMemberFirst), w.replaceAs)
	})
}

func TestAdvice_PersistentVolumeMissing(t *testing.T) {
	w := atRestWith(t, 1)
	pod := w.pod("demo-0")
	pvc := existing[*corev1.PersistentVolumeClaim](w, pvcOf(pod))
	pv, _ := get[*corev1.PersistentVolume](w.store, "", pvc.Spec.VolumeName)
	w.store.drop(refOf(pv))
	w.etcd.Stop(string(pod.UID))
	delete(w.kube.containers, pod.UID) // the node reboots, and cannot mount it again
	w.follow(advice.Follows(t, reasons.RestorePersistentVolume), func(text string) {
		w.putBack(pv)
		w.putBack(pvc)
		w.deletePods(w.named(text, "delete Pod "))
	})
}

func TestAdvice_HibernationWouldLoseData(t *testing.T) {
	t.Run("with automatic repair", func(t *testing.T) {
		w := atRestWith(t, 3)
		w.suffer(w.pod("demo-1"), pvcDeleted)
		w.hibernate(true)
		w.follow(advice.Follows(t, reasons.WakeUntilReplaced), func(string) { w.hibernate(false) })
	})
	t.Run("with manual repair", func(t *testing.T) {
		w := atRestWith(t, 3, manualRepair)
		w.suffer(w.pod("demo-1"), pvcDeleted)
		w.hibernate(true)
		w.follow(advice.Follows(t, reasons.WakeAndReplace), func(text string) {
			w.hibernate(false)
			w.replaceAs(text)
		})
	})
	t.Run("with a PVC that cannot be read", func(t *testing.T) {
		w := atRestWith(t, 3)
		pvc := existing[*corev1.PersistentVolumeClaim](w, pvcOf(w.pod("demo-1")))
		modify(w, pvc.Name, func(c *corev1.PersistentVolumeClaim) { c.Annotations[metadata.AnnotationMemberID] = "?" })
		w.hibernate(true)
		w.follow(advice.Follows(t, reasons.WakeUntilReadable), func(string) {
			w.hibernate(false)
			w.putBack(pvc)
		}, advice.Follows(t, reasons.CorrectWithoutDeleting))
	})
}

func TestAdvice_InvalidAnnotations(t *testing.T) {
	t.Run("no member ID", func(t *testing.T) {
		w := atRestWith(t, 3)
		w.annotate(v1alpha1.AnnotationReplaceMember, "demo-1")
		w.follow(advice.Follows(t, reasons.ChooseOrRemove), func(text string) {
			w.annotate(v1alpha1.AnnotationReplaceMember, w.named(text, "one of "))
		})
	})
	t.Run("an unknown member ID", func(t *testing.T) {
		w := atRestWith(t, 1)
		w.annotate(v1alpha1.AnnotationReplaceMember, "abc")
		proof, id := advice.Follows(t, reasons.ChooseMemberToReplace), w.memberID("demo-0")
		w.annotate(v1alpha1.AnnotationReplaceMember, w.named(w.asks(proof), "one of "))
		w.await("the replacement", func() bool { return w.memberID("demo-0") != id })
		w.annotate(v1alpha1.AnnotationReplaceMember, "") // the note is expected after a replacement
		w.recovers(proof)
	})
	t.Run("an unknown leader", func(t *testing.T) {
		w := atRestWith(t, 3)
		w.annotate(v1alpha1.AnnotationPreferredLeader, "demo-7")
		w.follow(advice.Follows(t, reasons.ChooseOrRemove), func(string) {
			w.annotate(v1alpha1.AnnotationPreferredLeader, "demo-2")
		})
	})
}

func TestAdvice_MemberAddedByHand(t *testing.T) {
	w := atRestWith(t, 3)
	w.wait(15 * time.Second)
	var id uint64
	w.etcdctl(func(ctx context.Context, c etcd.Client) (err error) {
		id, err = c.AddLearner(ctx, "http://elsewhere:2380")
		return err
	})
	w.follow(advice.Follows(t, reasons.RevertManualMembership), func(string) {
		w.etcdctl(func(ctx context.Context, c etcd.Client) error { return c.Remove(ctx, id) })
	})
}

func TestAdvice_DataOfAnotherCluster(t *testing.T) {
	w := atRestWith(t, 3)
	w.dataLost = true // the invariants do not know the other cluster
	disk := w.kube.diskOf(w.pod("demo-1"))
	own := disk.dir
	disk.dir = w.dataWith([]string{"foreign"}, defaultVersion).Clone()
	w.deletePods("demo-1")
	w.follow(advice.Follows(t, reasons.RestoreOriginalData), func(string) {
		disk.dir = own
		w.deletePods("demo-1")
	})
}

func TestAdvice_MajorityRestoredByHand(t *testing.T) {
	w := atRestWith(t, 1)
	w.dataLost = true // the invariants do not know the other cluster
	w.kube.diskOf(w.pod("demo-0")).dir = w.dataWith(archived(2), defaultVersion).Clone()
	w.deletePods("demo-0")
	w.follow(advice.Follows(t, reasons.RestoreOriginalOrKeepData), func(string) {
		if got := w.conditionReason(v1alpha1.ConditionAvailable); got != v1alpha1.ReasonWrongClusterID {
			t.Errorf("Available has the reason %s", got)
		}
		w.askRestore(2, withConsent)
	})
	w.checkHolds(archived(2))
}

func TestAdvice_UnknownAlarm(t *testing.T) {
	w := atRestWith(t, 1)
	w.etcd.SetAlarms(w.formed, etcd.Alarm{Type: "NEW"})
	w.follow(advice.Follows(t, reasons.UnknownAlarm.Action), func(string) { w.disarm() })
}

func (w *advised) raiseCorrupt() { w.etcd.SetAlarms(w.formed, etcd.Alarm{Type: etcd.AlarmCorrupt}) }

func TestAdvice_CorruptAlarmWithEqualHashes(t *testing.T) {
	w := atRestWith(t, 1)
	w.raiseCorrupt()
	w.follow(advice.Follows(t, reasons.DisarmAlarm), func(string) { w.disarm() })
}

func TestAdvice_CorruptAlarmWithoutMajority(t *testing.T) {
	w := atRestWith(t, 3)
	w.suffer(w.pod("demo-2"), volumeWiped)
	w.etcd.Corrupt(string(w.pod("demo-1").UID))
	w.raiseCorrupt()
	first := advice.Follows(t, reasons.RemoveLostMembers)
	w.removeByHand(w.named(w.asks(first), `member remove\): `))
	w.follow(advice.Follows(t, reasons.RemoveCorruptMember), func(string) {
		w.removeByHand("demo-1")
		w.disarm()
	})
	w.recovers(first)
}

func TestAdvice_CorruptVolumeKept(t *testing.T) {
	w := atRestWith(t, 3)
	w.corrupt(w.pod("demo-1"), namedByRelease)
	w.follow(advice.Follows(t, reasons.WritesOnKeptVolume.Action), func(string) {
		deleteNamed(w.world, "PersistentVolumeClaim", *w.cluster().Status.Waits[0].Subject)
	})
}

func TestAdvice_DamagedVolumeKept(t *testing.T) {
	w := atRestWith(t, 3)
	w.suffer(w.pod("demo-1"), dataDamaged)
	w.follow(advice.Follows(t, reasons.DeleteCorruptPVC), func(text string) {
		deleteNamed(w.world, "PersistentVolumeClaim", w.named(text, "the PVC "))
	})
}

func TestAdvice_DataDiffersFromPeers(t *testing.T) {
	deleteData := func(w *advised, name string) func(string) {
		return func(string) {
			deleteNamed(w.world, "PersistentVolumeClaim", pvcOf(w.pod(name)))
			w.deletePods(name)
		}
	}
	t.Run("the wrong member refuses to start", func(t *testing.T) {
		w := atRestWith(t, 3)
		w.exits(fatal(state.DiffersFromPeers), w.withPVCOf("demo-1"))
		w.deletePods("demo-1")
		w.follow(advice.Follows(t, reasons.DeleteWrongData), deleteData(w, "demo-1"))
	})
	t.Run("the wrong member runs", func(t *testing.T) {
		w := atRestWith(t, 3)
		wrong := w.withPVCOf("demo-0")
		w.exits(fatal(state.DiffersFromPeers), func(*corev1.Pod) bool { return slices.ContainsFunc(view[*corev1.Pod](w.store), wrong) })
		w.deletePods("demo-1", "demo-2")
		w.follow(advice.Follows(t, reasons.CompareBeforeDeleting), deleteData(w, "demo-0"))
	})
}
