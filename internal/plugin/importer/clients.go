package importer

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// governing returns the headless Service that gives the Pods their DNS names, if it exists.
func (s Source) governing() *corev1.Service {
	for i, svc := range s.Services {
		if svc.Name == s.StatefulSet.Spec.ServiceName && headless(&svc) && Selects(&svc, s.StatefulSet) {
			return &s.Services[i]
		}
	}
	return nil
}

// exposed returns the port on which clients connect to the Service's address, or 0 if they connect to the Pods.
func (s Source) exposed(svc *corev1.Service) int32 {
	if i := slices.IndexFunc(svc.Spec.Ports, s.ClientPort().targetOf); i >= 0 && !headless(svc) {
		return svc.Spec.Ports[i].Port
	}
	return 0
}

// PodNames returns the DNS names of the source's Pods, such as etcd-0.etcd-headless.
func (s Source) PodNames() []string {
	var names []string
	if svc := s.governing(); svc != nil {
		for _, pod := range podNames(s.StatefulSet) {
			names = append(names, pod+"."+svc.Name)
		}
	}
	return names
}

// The most that the API takes.
const maxAliases, maxPodNames = 8, 16

func (t *translation) aliases() {
	var names []string
	for _, svc := range t.ClientServices() {
		if len(names) == maxAliases {
			t.skip("Service %s: a cluster has at most %d aliases. Keep this Service yourself.", svc.Name, maxAliases)
			continue
		}
		names = append(names, svc.Name)
		if svc.Spec.TrafficDistribution != nil {
			t.skip("The trafficDistribution of Service %s: an alias has none. Set clientService.trafficDistribution, and "+
				"move the clients to Service %s.", svc.Name, metadata.ClientServiceName(t.cluster.Name))
		}
		switch port := t.exposed(&svc); {
		case headless(&svc) && t.ClientPort().Number != metadata.ClientPort:
			t.warn("Clients of the headless Service %s must change to port %d.", svc.Name, metadata.ClientPort)
		case port != 0 && port != metadata.ClientPort, svc.Spec.Type == corev1.ServiceTypeLoadBalancer,
			svc.Spec.Type == corev1.ServiceTypeNodePort:
			t.skip("The type and port of Service %s: it keeps them in the takeover, but if you delete it, the operator "+
				"replaces it with a ClusterIP Service on port %d.", svc.Name, metadata.ClientPort)
		}
	}
	if len(names) > 0 {
		t.cluster.Spec.ClientService = &v1alpha1.ClientServiceSpec{Aliases: names}
	}
	if pods := t.PodNames(); len(pods) > 0 && slices.Contains(names, t.governing().Name) {
		t.cluster.Spec.ClientService.PodNames = pods[:min(len(pods), maxPodNames)]
	}
}

// defaultMaxPause is the default of spec.adopt.maxPause.
const defaultMaxPause = 90 * time.Second

// MaxPause returns how long the source may reject writes.
func MaxPause(a *v1alpha1.AdoptSpec) time.Duration {
	return cmp.Or(a.MaxPause, &metav1.Duration{Duration: defaultMaxPause}).Duration
}

// probes warns of what Kubernetes does to a source that is stopped, or whose health checks fail behind the fence.
func (t *translation) probes() {
	t.warnings = append(t.warnings, t.RollbackWarnings()...)
	if most, limited := t.SafePause(); limited && most < defaultMaxPause {
		t.cluster.Spec.Adopt.MaxPause = &metav1.Duration{Duration: max(most, leastMaxPause)}
		t.comment("spec.adopt.maxPause", "The source's liveness probe fails during the pause, and the takeover must end "+
			"before it restarts the members. If you need more time, relax the probe first.")
		if needed := state.RecommendedMaxPause(quickestCopy, t.StopMargin()); most < needed {
			t.warn("maxPause leaves too little time to copy and stop the source. Increase it to at least %s. %s", needed,
				t.ProbeWarning(needed))
		}
	}
}

// quickestCopy is the copy time of a small database.
const quickestCopy = 3 * time.Second

// StopMargin is how long before the deadline the source must be told to stop.
func (s Source) StopMargin() time.Duration {
	if s.StatefulSet != nil && !s.KeepsData() {
		return 3 * state.StopMargin // it gets its full grace period, and cannot come back
	}
	return state.StopMargin
}

// ProbeWarning says how to keep the liveness probe from restarting the members in a pause of that length. It is empty
// if the probe allows the pause.
func (s Source) ProbeWarning(pause time.Duration) string {
	most, limited := s.SafePause()
	if !limited || most >= pause {
		return ""
	}
	set, etcd := s.StatefulSet, container(s.StatefulSet)
	warning := fmt.Sprintf("After %s of pause, the source's liveness probe may restart its members, which the operator "+
		"would take for the stop. They stay fenced, so no write is lost.", max(most, 0))
	switch {
	case !s.KeepsData():
		return warning + " Do not change the probe: that recreates the Pods, which deletes their data."
	case len(s.Pods) > 0:
		return warning + " If their operator allows it, relax the probe first."
	}
	failures := int(pause.Seconds())/int(cmp.Or(etcd.LivenessProbe.PeriodSeconds, 10)) + 3
	return fmt.Sprintf(`%s To relax the probe, which restarts the members one at a time: kubectl -n %s patch statefulset `+
		`%s -p '{"spec":{"template":{"spec":{"containers":[{"name":%q,"livenessProbe":{"failureThreshold":%d}}]}}}}'`,
		warning, set.Namespace, set.Name, etcd.Name, failures)
}

// leastMaxPause is the least that the API takes.
const leastMaxPause = 5 * time.Second

// SafePause returns the longest maxPause after which the fence is lifted before the liveness probe restarts the
// members. The operator would take a restart of all of them for the stop.
func (s Source) SafePause() (most time.Duration, limited bool) {
	p := container(s.StatefulSet).LivenessProbe
	if !failsWhenFenced(p) {
		return 0, false
	}
	const lifting = 3 * time.Second
	return time.Duration((cmp.Or(p.FailureThreshold, 3)-1)*cmp.Or(p.PeriodSeconds, 10))*time.Second - lifting, true
}

func failsWhenFenced(p *corev1.Probe) bool {
	return p != nil && (p.Exec != nil || (p.HTTPGet != nil &&
		hasPrefix(p.HTTPGet.Path, "/health", "/readyz") && !strings.Contains(p.HTTPGet.Path, "CORRUPT")))
}

// OpenWarning is the warning about a new cluster that accepts http without authentication.
const OpenWarning = "Without authentication, anyone who can connect over http can read and write all keys. To " +
	"restrict that, set networkPolicy."

// security translates TLS and authentication, and finds the credentials for the source.
func (t *translation) security() error {
	spec, l := &t.cluster.Spec, t.config.listener()
	// etcd demands a certificate as soon as it has a CA (client/pkg/transport/listener.go, ServerConfig).
	mutual := l.tls && (t.config.enabled("client-cert-auth") || t.config.text("trusted-ca-file") != "")
	switch {
	case !l.tls:
		spec.TLS = &v1alpha1.TLSSpec{PlainClients: new(true)}
		t.comment("spec.tls", "The members accept http next to https. Remove plainClients once all clients use TLS.")
	case t.config.text("cert-file") == "" && t.config.enabled("auto-tls"):
		return errors.New("the source uses auto-tls, so there is no CA to verify it with: give it a certificate " +
			"from a CA first, or restore a snapshot instead (kubectl quorate explain restore)")
	case mutual:
		t.mutualTLS(l)
	default:
		if l.plain {
			spec.TLS = &v1alpha1.TLSSpec{PlainClients: new(true)}
		}
		t.warn("The source uses TLS without client certificates, which has no counterpart: over https, Quorate always "+
			"requires one. After the takeover, these clients fail until they use the files in Secret %s, or http with "+
			"tls.plainClients.", certs.ClientSecretName(t.cluster.Name))
	}
	t.credentials(l.tls, mutual)
	_, hasPassword := t.password()
	if l.plain && !hasPassword && spec.NetworkPolicy == nil {
		t.warn("%s", OpenWarning)
	}
	switch {
	case mutual:
	case hasPassword:
		spec.Access = &v1alpha1.AccessSpec{Authentication: new(v1alpha1.AuthenticationEnabled)}
		t.comment("spec.access", "The source's users, roles and passwords are copied.")
		t.warn("%s", t.TokenWarning())
	default:
		t.comment("spec.adopt", "No root password was found. If the source has authentication enabled, put it in "+
			"the key password of clientSecret, and set access.authentication: Enabled.")
	}
	return nil
}

// mutualTLS keeps the clients' certificates valid, which takes new server certificates from their CA.
func (t *translation) mutualTLS(l listener) {
	name, namespace := t.cluster.Name, t.cluster.Namespace
	secrets := v1alpha1.SecretsTLS{Peer: name + "-own-peer", Server: name + "-own-server", Client: name + "-own-client"}
	t.cluster.Spec.TLS = &v1alpha1.TLSSpec{Mode: new(v1alpha1.TLSSecrets), Secrets: &secrets}
	if l.plain {
		t.cluster.Spec.TLS.PlainClients = new(true)
	}
	used := "the names that clients use"
	if hosts := t.clientHosts(); len(hosts) > 0 {
		used += " (the trial requires each of these that the source's covers: " + strings.Join(hosts, ", ") + ")"
	}
	t.warn("Clients keep their certificates only if the new members use the same CA. Create the three Secrets in "+
		"tls.secrets, each with ca.crt, tls.crt and tls.key. Issue the server and client certificates from the "+
		"source's client CA, the client's with the common name root. The server's needs server and client usage, and "+
		"must cover %[5]s, %[1]s.%[2]s.svc, %[3]s-N.%[2]s.svc for each member, *.%[4]s.%[2]s.svc, localhost and "+
		"127.0.0.1. The peer's comes from another CA, needs both usages too, and must cover *.%[4]s.%[2]s.svc. If "+
		"cert-manager has the source's CA, use tls.mode CertManager instead.",
		metadata.ClientServiceName(name), namespace, name, metadata.PeerServiceName(name), used)
}

// clientHosts are the names that the trial looks for in the new server certificate, if the source's has them.
func (t *translation) clientHosts() []string {
	var known []string
	if _, domain, found := strings.Cut(t.advertisedDomain("https"), ".svc."); found { // it may not be cluster.local
		for _, name := range slices.Concat(certs.Aliases(t.cluster), certs.PodNames(t.cluster)) {
			known = append(known, name+"."+t.cluster.Namespace+".svc."+domain)
		}
	}
	return certs.AliasHosts(t.cluster, known...)
}

// TokenWarning is the warning about a source whose clients sign in with a password; empty if they do not.
func (s Source) TokenWarning() string {
	if _, has := (&translation{Source: s, config: s.read()}).password(); !has {
		return ""
	}
	return "The source's tokens are not valid at the new cluster. etcd's Go client signs in again by itself. Restart " +
		"other clients with a password, such as APISIX, right after the takeover, or they are locked out for minutes."
}

// password returns where Bitnami's scripts get the root password. The reference is empty if that is not a key.
func (t *translation) password() (reference, bool) {
	if file := t.config.text("root-password-file"); file != "" {
		ref, _ := t.file(file)
		return ref, true
	}
	s, set := t.config.flags["root-password"]
	return *cmp.Or(s.from, &reference{}), set
}

// credentials sets spec.adopt.clientSecret: to the source's own Secret if its keys fit, and otherwise to a copy.
func (t *translation) credentials(tls, mutual bool) {
	keys := map[string]reference{}
	if ref, has := t.password(); has {
		keys["password"] = ref
	}
	if tls {
		keys["ca.crt"] = t.serverCA()
	}
	if mutual {
		keys["tls.crt"], keys["tls.key"] = t.clientCertificate()
	}
	if len(keys) == 0 {
		return
	}
	secret := &v1alpha1.AdoptSecret{Name: t.cluster.Name + "-source"}
	t.cluster.Spec.Adopt.ClientSecret = secret
	if name, fits := t.oneSecret(keys); fits {
		secret.Name = name
		if key := keys["password"].key; key != "password" {
			secret.PasswordKey = unlessEmpty(key)
		}
		return
	}
	t.command = fmt.Sprintf("kubectl -n %s create secret generic %s", t.cluster.Namespace, secret.Name)
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		if read := t.reading(key, keys[key]); read != "" {
			t.command += fmt.Sprintf(` --from-literal=%s="$(kubectl -n %s get %s)"`, key, t.cluster.Namespace, read)
		} else {
			t.warn("The source's %s is not in a Secret. Add it to Secret %s under that key.", key, secret.Name)
		}
	}
}

// clientCertificate returns the certificate and key with which the trial signs in: those of a client if the Pods or the
// namespace have any, and otherwise the server's.
func (t *translation) clientCertificate() (certificate, key reference) {
	const field = "spec.adopt.clientSecret"
	file := t.variable("ETCDCTL_CERT")
	if certificate, found := t.file(file); found && file != t.config.text("cert-file") {
		key, _ = t.file(t.variable("ETCDCTL_KEY"))
		t.comment(field, "This is the certificate of etcdctl in the source's Pods. Its common name needs the root role.")
		return certificate, key
	}
	for _, name := range t.ClientSecrets() {
		if slices.Contains(t.SecretKeys[name], corev1.TLSCertKey) {
			t.comment(field, "This is the certificate in Secret %s. Its common name needs the root role.", name)
			return reference{true, name, corev1.TLSCertKey}, reference{true, name, corev1.TLSPrivateKeyKey}
		}
	}
	certificate, _ = t.file(t.config.text("cert-file"))
	key, _ = t.file(t.config.text("key-file"))
	t.comment(field, "This is the source's server certificate. If it is not valid for client authentication, or its "+
		"common name is not a user with the root role, use a client's instead.")
	return certificate, key
}

// ClientSecrets are the names under which kamaji-etcd's chart stores root's certificate, without and with cert-manager.
// No member mounts that.
func (s Source) ClientSecrets() []string {
	return []string{s.StatefulSet.Name + "-root-client-certs", s.StatefulSet.Name + "-client-certs"}
}

// variable returns an environment variable of etcd's container.
func (t *translation) variable(name string) string {
	return t.readEnvironment(&settings{flags: map[string]setting{}})[name]
}

// serverCA returns the CA that most likely signed the server certificate.
func (t *translation) serverCA() reference {
	if ref, found := t.file(t.config.text("trusted-ca-file")); found {
		return ref
	}
	ref, _ := t.file(t.config.text("cert-file"))
	if slices.Contains(t.SecretKeys[ref.name], "ca.crt") {
		ref.key = "ca.crt"
	}
	return ref // or else the certificate itself, which Go accepts as its own root
}

// oneSecret returns the Secret that has all the keys under their expected names, and no others that would be used.
func (t *translation) oneSecret(keys map[string]reference) (name string, fits bool) {
	for key, ref := range keys {
		if !ref.secret || (name != "" && name != ref.name) || (key != "password" && key != ref.key) {
			return "", false
		}
		name = ref.name
	}
	return name, !slices.ContainsFunc([]string{"username", "password", "tls.crt"}, func(key string) bool {
		_, wanted := keys[key]
		return !wanted && slices.Contains(t.SecretKeys[name], key)
	})
}

// reading returns the arguments of kubectl get that print a credential, or nothing if no command can.
func (t *translation) reading(key string, ref reference) string {
	// A key can be part of a path in etcd's flags, and Kubernetes does not validate the name in a volume either.
	name := reasons.ShellQuote(strings.TrimLeft(ref.name, "-"))
	field := "'{.data." + strings.ReplaceAll(ref.key, ".", `\.`) + "}'"
	if len(validation.IsConfigMapKey(ref.key)) > 0 {
		field = reasons.ShellQuote("{.data." + ref.key + "}")
	}
	switch {
	case ref.secret:
		return fmt.Sprintf("secret %s -o jsonpath=%s | base64 -d", name, field)
	case ref.name != "":
		return fmt.Sprintf("configmap %s -o jsonpath=%s", name, field)
	case key == "password" && slices.ContainsFunc(container(t.StatefulSet).Env, func(e corev1.EnvVar) bool {
		return e.Name == "ETCD_ROOT_PASSWORD" && e.Value != "" && !kubernetesVariable.MatchString(e.Value)
	}):
		return fmt.Sprintf(`%s.containers[?(@.name=="%s")].env[?(@.name=="ETCD_ROOT_PASSWORD")].value}'`,
			t.podSpecQuery(), container(t.StatefulSet).Name)
	default:
		return ""
	}
}
