package plan_test

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/steps"
)

// kindOf returns the type of a step and, for some, its purpose.
func kindOf(s steps.Step) string {
	switch s := s.(type) {
	case steps.SetAuthority:
		return fmt.Sprintf("%T %s", s, s.Change)
	case steps.DeletePod:
		if slices.Contains(restarts, steps.Step(steps.DeletePod{Why: s.Why})) {
			return fmt.Sprintf("%T %s", s, s.Why)
		}
	}
	return fmt.Sprintf("%T", s)
}

var (
	certificateEnsures = []steps.Step{
		steps.RequestCertificates{}, steps.PublishTrust{}, steps.PruneTrust{}, steps.PublishCertificate{}, steps.RefreshCertificates{},
	}
	// changes of a CA; the last two are steps.
	changes = []steps.Step{
		steps.SetAuthority{Change: steps.CreateCA}, steps.SetAuthority{Change: steps.RestoreCA},
		steps.SetAuthority{Change: steps.SupplantCA},
		steps.SetAuthority{Change: steps.BeginRotation}, steps.SetAuthority{Change: steps.SwitchCA},
		steps.SetAuthority{Change: steps.FinishRotation},
	}
	// restarts of Pods that trust something else than what is wanted.
	restarts = []steps.Step{
		steps.DeletePod{Why: "it must load the new CA bundle"},
		steps.DeletePod{Why: "it must load the new CA bundle"},
		steps.DeletePod{Why: "it trusts none of the current certificates"},
	}
)

// certificateFaults are what is wrong with what the decision does to certificates.
func certificateFaults(c *state.Cluster, d plan.Decision) []string {
	var list []string
	for _, s := range append(slices.Clone(d.Ensures), d.Step) {
		switch s := s.(type) {
		case steps.SetAuthority:
			list = append(list, authorityFaults(c, s)...)
		case steps.PruneTrust:
			for _, p := range c.Pods() {
				if slices.Contains(s.Names, p.Trust) {
					list = append(list, "a ConfigMap is deleted that Pod "+p.Name+" mounts")
				}
			}
			if slices.Contains(s.Names, c.TLS.Trust) {
				list = append(list, "the ConfigMap is deleted that is wanted")
			}
		case steps.PublishCertificate:
			a, cert := c.TLS.CA(s.Name.Side()), c.TLS.Certificates[s.Name]
			if !a.Recorded || s.Renew && cert.External == nil && !a.Signer.Key && !cert.Remembered {
				list = append(list, "a certificate is published that no CA can sign")
			}
			if s.Renew && cert.External != nil && cert.External.CA.ID != a.Signer.ID {
				list = append(list, "a certificate is taken from a CA other than the one that signs")
			}
			if s.Renew && a.Next == nil && a.Previous == nil && stranger(c, s.Name.Side()) {
				list = append(list, "a certificate is issued that no member accepts")
			}
		}
	}
	return list
}

// stranger reports whether no Pod trusts the signer of the side.
func stranger(c *state.Cluster, side state.Side) bool {
	known, trusting := 0, 0
	for _, p := range c.Pods() {
		if _, found := c.TLS.Trusts[p.Trust]; found {
			known++
			if c.TLS.PodTrusts(p, side, c.TLS.CA(side).Signer) {
				trusting++
			}
		}
	}
	return known > 0 && trusting == 0
}

func authorityFaults(c *state.Cluster, s steps.SetAuthority) []string {
	var list []string
	a := c.TLS.CA(s.Side)
	fault := func(wrong bool, what string) {
		if wrong {
			list = append(list, string(s.Change)+" "+string(s.Side)+": "+what)
		}
	}
	pods := c.Pods()
	switch s.Change {
	case steps.CreateCA:
		fault(slices.ContainsFunc(pods, func(p state.Pod) bool { return p.Trust != "" }), "while a Pod trusts another")
		fault(a.Recorded, "although there is one")
	case steps.RestoreCA:
		fault(a.Recorded, "although there is one")
	case steps.SupplantCA:
		fault(!a.Recorded || !stranger(c, s.Side), "although members trust it")
	case steps.BeginRotation:
		fault(!a.Recorded, "without a CA")
	case steps.SwitchCA:
		fault(a.Next == nil, "to nothing")
		if a.Next == nil || oldCAUnusable(c, s.Side) {
			break
		}
		fault(c.TLS.Managed && !a.Next.Key, "to one that cannot sign")
		fault(!c.Now.Before(a.Next.NotAfter), "to one that has expired")
		for _, p := range pods {
			fault(!c.TLS.PodTrusts(p, s.Side, *a.Next), "while Pod "+p.Name+" does not trust it")
		}
	case steps.FinishRotation:
		for _, name := range state.CertificateNames() {
			fault(name.Side() == s.Side && c.TLS.Certificates[name].Issuer != a.Signer.ID,
				"while a certificate of another CA is published")
		}
		for _, m := range c.Members {
			fault(m.Pod != nil && !c.TLS.ServesCurrentCertificates(m), "while "+m.Name+" serves something else")
		}
		for _, p := range pods {
			fault(!c.TLS.PodTrusts(p, s.Side, a.Signer), "while Pod "+p.Name+" trusts only the former one")
		}
	}
	return list
}

// oldCAUnusable reports whether the signer's certificates have expired or are lost for good, so there is nothing to lose.
func oldCAUnusable(c *state.Cluster, side state.Side) bool {
	a := c.TLS.CA(side)
	if !c.Now.Before(a.Signer.NotAfter) {
		return true
	}
	for _, name := range state.CertificateNames() {
		cert := c.TLS.Certificates[name]
		if name.Side() == side && (!cert.Exists || !c.Now.Before(cert.NotAfter)) && !c.Etcd.Serving {
			return true
		}
	}
	return false
}

// restartFaults are what is wrong with the deletion of a running member's Pod, which trusts what is no longer wanted.
func restartFaults(c *state.Cluster, m state.Member, inPlace bool) []string {
	var list []string
	fault := func(wrong bool, what string) {
		if wrong {
			list = append(list, "the Pod of "+m.Name+" is deleted, which runs: "+what)
		}
	}
	fault(!c.TLS.Usable(), "it could not start again")
	fault(!inPlace && (m.Volume == nil || m.Volume.Terminating || m.Volume.Retired || m.Volume.IsReboundToOtherPV()),
		"its data is lost with it")
	if !c.Formed() || !c.Etcd.Serving && cutOff(c, *m.Pod) || m.Health == state.Unknown && cutOff(c, *m.Pod) && ready(c, m) {
		return list
	}
	voters := c.Voters()
	fault(!c.Etcd.Listed || !c.Etcd.Serving, "the cluster does not serve")
	if len(voters) == 1 && voters[0].ID == m.ID {
		return list
	}
	fault(!quorum.Project(health.QuorumMembers(c), quorum.Change{Kind: quorum.Stop, Member: m.ID}).Allowed,
		"no proven majority would be left")
	fault(m.ID == c.Etcd.Leader, "it leads")
	fault(!m.Learner && !announcedToAll(c), "it was not announced")
	for _, other := range c.Members {
		fault(other.ID != m.ID && other.Pod == nil, "another has no Pod")
		fault(other.ID != m.ID && other.Pod != nil && other.Pod.Terminating, "another is being deleted")
	}
	return list
}

// ready reports whether the kubelets find all others ready.
func ready(c *state.Cluster, m state.Member) bool {
	return !slices.ContainsFunc(c.Voters(), func(other state.Member) bool {
		return other.ID != m.ID && (other.Pod == nil || !other.Pod.Ready || other.Pod.Terminating)
	})
}

// cutOff reports whether the Pod rejects all published certificates of one side.
func cutOff(c *state.Cluster, p state.Pod) bool {
	return slices.ContainsFunc(statetest.Sides(), func(side state.Side) bool {
		for _, name := range state.CertificateNames() {
			if name.Side() == side && c.TLS.Certificates[name].Issuer != c.TLS.CA(side).Signer.ID {
				return false
			}
		}
		return !c.TLS.PodTrusts(p, side, c.TLS.CA(side).Signer)
	})
}
