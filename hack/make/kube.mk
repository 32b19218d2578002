##@ Local Kubernetes

## ETCD: The etcd releases in the local Kubernetes: all (the default), default, newest, or a list such as 3.6.17,3.7.4
ETCD ?= all
## KUBERNETES: The minor version of the local Kubernetes: 1.37, 1.34, 1.33 or 1.31 (default: the newest; for demo and test, the quickest to get)
KUBERNETES ?=
## DNS_CACHE: Seconds for which the local Kubernetes caches DNS answers (default: 30 for the chaos targets, otherwise 1)
DNS_CACHE ?=
## BINARIES: Where Kubernetes comes from: source (compiled), conda (conda-forge), or official (downloaded, like etcd and CoreDNS)
BINARIES ?=
## BINARIES_MIRROR: The URL of a mirror that serves those releases below the names of their hosts
BINARIES_MIRROR ?=
## QUICK: "yes" makes kube-up choose Kubernetes like demo and test, which prefer conda-forge to compiling
QUICK ?=
export KUBERNETES BINARIES BINARIES_MIRROR

# Everything is compiled before Kubernetes starts and competes for the CPUs. The image's programs are built as in pack.
.PHONY: demo
demo: ## Show step by step how an etcd cluster is created, scales and heals
	@echo "Preparing the demo. The first run downloads and compiles for a few minutes."
	@$(call prefetch,.) $(MAKE) --no-print-directory bin/kube
	$(if $(filter current,$(PROVIDER)),,bin/kube build --quick --etcd=default --kubernetes=$(KUBERNETES))
	@$(COMPILE) "the operator and the demo" $(LINK_FLAGS) -o $(PACK_DIR)/ . ./cmd/quorate-archive ./test/demo
	@mv $(PACK_DIR)/demo bin/demo
	bin/demo $(ARGS)

.PHONY: kube-build
kube-build: bin/kube ## Compile Kubernetes, etcd and CoreDNS into the cache (takes minutes, once)
	bin/kube build --etcd=$(ETCD) --kubernetes=$(KUBERNETES)

.PHONY: kube-up
kube-up: bin/kube ## Start the local Kubernetes; with PROVIDER=current, check your cluster instead
	bin/kube up$(if $(filter current,$(PROVIDER)),, --etcd=$(ETCD) --kubernetes=$(KUBERNETES) $(if $(filter yes,$(QUICK)),--quick) \
		--dns-cache=$(or $(DNS_CACHE),$(if $(filter chaos%,$(MAKECMDGOALS)),30,0)))

.PHONY: kube-down
kube-down: bin/kube ## Remove the local Kubernetes and all its data
	bin/kube down

.PHONY: bin/kube
bin/kube:
	@$(COMPILE) $@ -C hack/kube -ldflags "-s -w" -o $(CURDIR)/$@ .
