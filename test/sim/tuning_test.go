package sim

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/test/advice"
)

const unknownFlag = "flag provided but not defined: -typo"

// withFlags sets spec.etcd.extraArgs to flags of the form name=value.
func withFlags(flags ...string) specEdit {
	return inEtcd(func(e *v1alpha1.EtcdOptions) {
		e.ExtraArgs = nil
		for _, flag := range flags {
			name, value, _ := strings.Cut(flag, "=")
			e.ExtraArgs = append(e.ExtraArgs, v1alpha1.ExtraArg{Name: name, Value: value})
		}
	})
}

func hasFlag(flag string) func(*corev1.Pod) bool {
	return func(p *corev1.Pod) bool { return slices.Contains(p.Spec.Containers[0].Args, "--"+flag) }
}

func TestAdvice_UnknownFlag(t *testing.T) {
	for name, replicas := range map[string]int32{"one member": 1, "three members": 3} {
		t.Run(name, func(t *testing.T) {
			w := atRestWith(t, replicas)
			w.exits(unknownFlag+"\nUsage:\n", hasFlag("typo=1"))
			w.edit(withFlags("typo=1"))
			w.follow(advice.Follows(t, reasons.FlagRejected.Action), func(string) {
				w.shows(unknownFlag)
				w.edit(withFlags())
			})
		})
	}
}

func TestAdvice_FlagValueCrashesMember(t *testing.T) {
	w := atRestWith(t, 3)
	w.exits(fatal("auth: invalid auth options"), hasFlag("auth-token=typo"))
	w.edit(withFlags("auth-token=typo"))
	w.follow(advice.Follows(t, reasons.CorrectTemplate), w.editing(withFlags()))
}

func TestAdvice_RolloutHasFailedThreeTimes(t *testing.T) {
	w := atRestWith(t, 1)
	w.kube.unpullable["3.6.71"] = true
	w.edit(release("3.6.71"))
	w.follow(advice.Follows(t, reasons.RetryRollout), func(string) {
		w.steps(10)
		pod := w.pod("demo-0")
		if w.wait(time.Hour); !w.truth().quorate || w.pod("demo-0").ResourceVersion != pod.ResourceVersion {
			t.Error("the only member is not left to serve")
		}
		clear(w.kube.unpullable)
		w.restartAll()
	})
}

func TestAdvice_LogLevelHidesDamage(t *testing.T) {
	w := atRestWith(t, 1, withFlags("log-level=fatal"))
	w.follow(advice.Follows(t, reasons.LogWarnings), w.editing(withFlags("log-level=warn")))
}

func TestAdvice_SettingHasNoEffect(t *testing.T) {
	proxy := []corev1.EnvVar{{Name: "https_proxy", Value: "http://proxy.example:3128"}}
	t.Run("keepalive with TLS", func(t *testing.T) {
		w := atRestWith(t, 1, managedTLS, withFlags("grpc-keepalive-interval=5s"))
		w.follow(advice.Follows(t, reasons.SetHTTPPort),
			w.editing(inEtcd(func(e *v1alpha1.EtcdOptions) { e.HTTPPort = new(int32(2382)) })))
	})
	t.Run("tracing that is off", func(t *testing.T) {
		const address = "distributed-tracing-address=collector:4317"
		w := atRestWith(t, 1, withFlags(address))
		w.follow(advice.Follows(t, reasons.EnableTracing), w.editing(withFlags(address, "enable-distributed-tracing=true")))
	})
	t.Run("the lifetime of simple tokens", func(t *testing.T) {
		w := atRestWith(t, 1, withFlags("auth-token=jwt", "auth-token-ttl=60"))
		w.follow(advice.Follows(t, reasons.SetTokenTTL), w.editing(withFlags("auth-token=jwt,ttl=1m")))
	})
	t.Run("a proxy for members", func(t *testing.T) {
		w := atRestWith(t, 1, inPod(func(p *v1alpha1.PodSpec) { p.Env = proxy }))
		w.follow(advice.Follows(t, reasons.SetProxyInstead),
			w.editing(inPod(func(p *v1alpha1.PodSpec) { p.Env = nil }), withHelperPods(v1alpha1.HelperPods{Env: proxy})),
			advice.Follows(t, reasons.RemoveOrEnable))
	})
}

func TestAdvice_QuotaOutgrowsVolume(t *testing.T) {
	quota := func(size string) specEdit {
		return inEtcd(func(e *v1alpha1.EtcdOptions) { e.QuotaBackendBytes = new(resource.MustParse(size)) })
	}
	t.Run("at creation", func(t *testing.T) {
		w := newCluster(t, sized("8Gi"), quota("8Gi"))
		w.space.quotaEdited = true
		w.follow(advice.Follows(t, reasons.FitQuota), func(text string) { w.edit(sized(w.named(text, "storage.size to "))) })
	})
	t.Run("after an edit", func(t *testing.T) {
		w := atRestWith(t, 1, sized("8Gi"))
		w.space.quotaEdited = true
		w.edit(quota("6Gi"))
		w.follow(advice.Follows(t, reasons.FitQuota), func(text string) { w.edit(quota(w.named(text, "quotaBackendBytes to "))) })
	})
}
