##@ Local Kubernetes

## ETCD: The etcd releases in the local Kubernetes: all (the default), default, or a list such as 3.6.17,3.7.4
ETCD ?= all
## KUBERNETES: The minor version of the local Kubernetes, such as 1.34, the oldest supported (default: the newest)
KUBERNETES ?=
## DNS_CACHE: Seconds for which the local Kubernetes caches DNS answers (default: 30 for the chaos targets, otherwise 1)
DNS_CACHE ?=
## BINARIES: "official" downloads the releases of Kubernetes, etcd and CoreDNS instead of compiling them
BINARIES ?=
## BINARIES_MIRROR: The URL of a mirror that serves those releases below the names of their hosts
BINARIES_MIRROR ?=
export KUBERNETES BINARIES BINARIES_MIRROR

.PHONY: demo
demo: bin/kube ## Show step by step how an etcd cluster is created, scales and heals
	go run ./test/demo $(ARGS)

.PHONY: kube-build
kube-build: bin/kube ## Compile Kubernetes, etcd and CoreDNS into the cache (takes minutes, once)
	bin/kube build --etcd=$(ETCD) --kubernetes=$(KUBERNETES)

.PHONY: kube-up
kube-up: bin/kube ## Start the local Kubernetes; with PROVIDER=current, check your cluster instead
	bin/kube up$(if $(filter current,$(PROVIDER)),, --etcd=$(ETCD) --kubernetes=$(KUBERNETES) \
		--dns-cache=$(or $(DNS_CACHE),$(if $(filter chaos%,$(MAKECMDGOALS)),30,0)))

.PHONY: kube-down
kube-down: bin/kube ## Remove the local Kubernetes and all its data
	bin/kube down

.PHONY: bin/kube
bin/kube:
	go -C hack/kube build -o $(CURDIR)/bin/kube .
