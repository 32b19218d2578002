##@ Local Kubernetes

#- ETCD: The etcd releases in the local Kubernetes: all (the default), default, newest, or a list such as 3.6.18,3.7.5
ETCD ?= all
## KUBERNETES: The minor version of the local Kubernetes: 1.38, 1.37, 1.34, 1.33 or 1.31 (default 1.37; for demo and test, the quickest to get)
KUBERNETES ?=
#- DNS_CACHE: Seconds for which the local Kubernetes caches DNS answers (default: 30 for e2e, bench and chaos, otherwise 1)
DNS_CACHE ?=
#- IP_FAMILY: The only IP family of a new local Kubernetes: ipv4 (the default) or ipv6
IP_FAMILY ?=
#- BINARIES: Where Kubernetes comes from: source (compiled), conda (conda-forge), or official (downloaded, like etcd and CoreDNS)
BINARIES ?=
#- BINARIES_MIRROR: The URL of a mirror that serves those releases below the names of their hosts
BINARIES_MIRROR ?=
#- QUICK: "yes" makes kube-up choose Kubernetes like demo and test, which prefer conda-forge to compiling
QUICK ?=
#- TIMEOUT_SCALE: Multiplies the timeouts of the local Kubernetes, deploy and demo, such as 5 on a slow machine (default 1)
TIMEOUT_SCALE ?=
#- CHECK_FIREWALL: "no" lets demo start although the host's firewall seems to drop the nodes' packets
export KUBERNETES BINARIES BINARIES_MIRROR TIMEOUT_SCALE

# A number of seconds times TIMEOUT_SCALE, as a duration. It accepts the same values as hack/kube.
scaled = $(or $(shell LC_ALL=C awk -v scale='$(or $(TIMEOUT_SCALE),1)' 'BEGIN {if (scale ~ /^[0-9]*\.?[0-9]+$$/ && \
	scale + 0 >= 0.001 && scale + 0 <= 100) printf "%gs", $(1) * scale}'), \
	$(error TIMEOUT_SCALE is "$(TIMEOUT_SCALE)": set it to a number from 0.001 to 100, such as 5))

.PHONY: demo
demo: demo-setup ## Show a cluster that scales, loses a volume and restores deleted keys while a client writes
	@bin/demo -skip-setup $(ARGS)

.PHONY: demo-setup
demo-setup:
	@REQUEST_TIMEOUT=$(call scaled,20) test/demo/setup.sh

.PHONY: demo-programs
demo-programs:
	@$(COMPILE) "the kubectl plugin and the demo" $(LINK_FLAGS) -o bin/ ./cmd/kubectl-quorate ./test/demo

.PHONY: kube-build
kube-build: bin/kube #- Compile Kubernetes, etcd and CoreDNS into the cache (takes minutes, once)
	bin/kube build --etcd=$(ETCD) --kubernetes=$(KUBERNETES)

.PHONY: kube-up
kube-up: bin/kube ## Start the local Kubernetes; with PROVIDER=current, check your cluster instead
	bin/kube up$(if $(filter current,$(PROVIDER)),, --etcd=$(ETCD) --kubernetes=$(KUBERNETES) $(if $(filter yes,$(QUICK)),--quick) \
		$(addprefix --ip-family=,$(IP_FAMILY)) --dns-cache=$(or $(DNS_CACHE),$(if $(filter chaos% e2e e2e-short bench,$(MAKECMDGOALS)),30,0)))

.PHONY: kube-policies
kube-policies: kube-up #- Start the local Kubernetes and make it enforce NetworkPolicies, as the end-to-end tests do
	bin/kube addon network-policies

.PHONY: kube-down
kube-down: bin/kube ## Remove the local Kubernetes and all its data
	$(if $(wildcard $(SERIAL_KUBE_DIR)),QUORATE_KUBE_DIR=$(SERIAL_KUBE_DIR) bin/kube down)
	bin/kube down

.PHONY: bin/kube
bin/kube:
	@$(COMPILE) $@ -C hack/kube -ldflags "-s -w" -o $(CURDIR)/$@ .
