# Everything a developer does with Quorate. `make help` lists it.

SHELL := /bin/bash
.SHELLFLAGS := -euo pipefail -c
.DELETE_ON_ERROR:
.DEFAULT_GOAL := help

# The operator's image.
IMG ?= quorate.dev/quorate:dev
# "current" uses the cluster of the current kubeconfig (kind, cloud) instead of the local Kubernetes.
PROVIDER ?=
# Namespaces to which deploy restricts the operator, comma-separated; empty: none, it works in all of them.
NAMESPACES ?=
# Architecture of the image: amd64 or arm64.
ARCH ?= $(shell go env GOARCH)
# etcd releases that the local Kubernetes has: all, default, or some as in 3.6.17,3.7.4.
ETCD ?= all
# Minor of Kubernetes, as in 1.34, the oldest that is supported; empty: the newest.
KUBERNETES ?=
# "official" downloads Kubernetes, etcd and CoreDNS from their projects' releases in place of compiling them.
BINARIES ?=
# An address that has these releases below the names of their hosts; empty: the hosts themselves.
BINARIES_MIRROR ?=
# Further arguments of run, demo and bench; further flags of the tests.
ARGS ?=
# The part of e2e-full to run, as in 1/3; empty: all.
PART ?=
# About how long chaos runs, and the seed of its first plan; empty: a new one.
FOR ?= 10m
SEED ?=
# "no" lets chaos leave out the operators with deliberate bugs.
LIES ?=
# The version that the binaries report.
VERSION ?= $(shell git describe --tags --always --dirty 2>/dev/null || echo dev)

# Built tools and Kubernetes, kept outside the checkout by version so that a clean clone does not build them again.
QUORATE_CACHE ?= $(or $(XDG_CACHE_HOME),$(HOME)/.cache)/quorate
# State of the local Kubernetes.
QUORATE_KUBE_DIR ?= /var/lib/quorate-kube
export PROVIDER IMG QUORATE_CACHE QUORATE_KUBE_DIR KUBERNETES BINARIES BINARIES_MIRROR

# The same for all that is compiled, so that Go's cache serves Kubernetes, operator, tools and tests alike. Without what
# only a debugger reads, compiling takes an eighth less; stack traces and profiles stay as they are.
GO_FLAGS := -trimpath -gcflags=all=-dwarf=false
export CGO_ENABLED ?= 0
export GOFLAGS := $(GO_FLAGS) $(filter-out $(GO_FLAGS),$(GOFLAGS))

ifeq ($(PROVIDER),current)
KUBECTL ?= kubectl
else
# A KUBECONFIG of the shell is not used without PROVIDER=current: nothing here may reach a cluster by accident.
export KUBECONFIG := $(QUORATE_KUBE_DIR)/kubeconfig
KUBECTL := bin/kube kubectl
endif

# Tools are pinned in the go.mod files below hack/tools.
pinned = $(shell awk '$$1 == "$(2)" {print $$2}' hack/tools/$(1)/go.mod)
TOOLCHAIN := $(shell go env GOVERSION)
tool = $(QUORATE_CACHE)/tools/$(1)-$(TOOLCHAIN)/$(2)
CONTROLLER_GEN := $(call tool,controller-gen-$(call pinned,generate,sigs.k8s.io/controller-tools),controller-gen)
KUSTOMIZE := $(call tool,kustomize-$(call pinned,kustomize,sigs.k8s.io/kustomize/kustomize/v5),kustomize)
S3_SERVER := $(call tool,versitygw-$(call pinned,versitygw,github.com/versity/versitygw),versitygw)
GCS_SERVER := $(call tool,fake-gcs-server-$(call pinned,fake-gcs-server,github.com/fsouza/fake-gcs-server),fake-gcs-server)
AZURE_VERSION := $(shell sed -n 's/.*"azurite": "\(.*\)".*/\1/p' hack/tools/azurite/package.json)
AZURE_SERVER := $(QUORATE_CACHE)/tools/azurite-$(AZURE_VERSION)/node_modules/.bin/azurite-blob
HELM := $(call tool,helm-$(call pinned,helm,helm.sh/helm/v4),helm)
REGISTRY_SERVER := $(call tool,registry-$(call pinned,registry,github.com/distribution/distribution/v3),registry)
COSIGN := $(call tool,cosign-$(call pinned,cosign,github.com/sigstore/cosign/v3),cosign)
# Debian's Prometheus, of whatever release this machine has.
PROMETHEUS := $(QUORATE_CACHE)/tools/prometheus-debian/usr/bin/prometheus
PROMTOOL := $(dir $(PROMETHEUS))promtool
ACTIONLINT := $(call tool,actionlint-$(call pinned,actionlint,github.com/rhysd/actionlint),actionlint)
LINT_VERSION := $(call pinned,lint,github.com/golangci/golangci-lint/v2)-$(call pinned,lint,sigs.k8s.io/kube-api-linter)
GOLANGCI_LINT := $(call tool,golangci-lint-$(LINT_VERSION),golangci-lint)

GO_BUILD := go build -ldflags "-s -w -X main.version=$(VERSION)"
TESTCOUNT := go run ./hack/testcount
comma := ,
WATCHED = $(strip $(subst $(comma), ,$(NAMESPACES)))
# Where the kustomization of deploy is written, two directories below the top.
DEPLOY_DIR ?= bin/deploy
# The namespaces in which a restricted operator has its rights now.
bound_namespaces = $(KUBECTL) get rolebindings --all-namespaces --field-selector metadata.name=quorate-manager \
	--selector app.kubernetes.io/part-of=quorate --output 'jsonpath={range .items[*]}{.metadata.namespace}{"\n"}{end}'
# What `make generate` writes.
GENERATED := api/v1alpha1/zz_generated.deepcopy.go api/v1alpha1/applyconfiguration config/crd/bases config/rbac/role.yaml \
	docs/reference/spec.md config/grafana README.md SECURITY.md docs/operate/install.md docs/develop/release.md \
	charts/quorate/README.md config/prometheus/alerts.yaml internal/operator/pages/pages.go

##@ General

.PHONY: help
help: ## Show this help
	@awk 'BEGIN {FS = ":.*## "; printf "Usage: make TARGET [VARIABLE=VALUE]\n"} \
		/^##@/ {printf "\n%s\n", substr($$0, 5)} \
		/^[a-z0-9-]+:.*## / {printf "  %-16s %s\n", $$1, $$2}' $(MAKEFILE_LIST)
	@printf '\nVariables\n'; printf '  %-16s %s\n' \
		"PROVIDER" "\"current\": use the current kubeconfig instead of the local Kubernetes" \
		"IMG" "image of the operator (now $(IMG))" \
		"NAMESPACES" "namespaces to which deploy restricts the operator, as in a,b; without it all" \
		"ARCH" "architecture of the image, amd64 or arm64 (now $(ARCH))" \
		"ETCD" "etcd releases of the local Kubernetes: all, default, or some as in 3.6.17,3.7.4 (now $(ETCD))" \
		"KUBERNETES" "minor of the local Kubernetes: 1.34, the oldest that is supported; without it the newest" \
		"BINARIES" "\"official\": download Kubernetes, etcd and CoreDNS from their releases instead of compiling them" \
		"PART" "part of e2e-full to run, as in 1/3; without it all" \
		"FOR, SEED, LIES" "chaos: how long, as in 8h (now $(FOR)); the plan to repeat; \"no\" leaves out the deliberate bugs" \
		"QUORATE_CACHE" "built tools and Kubernetes (now $(QUORATE_CACHE))"

##@ Development

.PHONY: build
build: ## Compile the operator to bin/quorate
	$(GO_BUILD) -o bin/quorate .

.PHONY: generate
generate: addresses $(CONTROLLER_GEN) ## Generate deepcopy functions, CRDs, apply configurations, RBAC, the page of fields, dashboards and addresses
	rm -rf api/v1alpha1/applyconfiguration
	$(CONTROLLER_GEN) object paths=./api/...
	$(CONTROLLER_GEN) crd paths=./api/... output:crd:dir=config/crd/bases
	@# The generator's pattern admits exponents of quantities that Go does not, such as 1e0.5.
	sed -i.generated 's/(\[eE\](\\+|-)?((\[0-9\]+(\\\.\[0-9\]\*)?)|(\\\.\[0-9\]+)))/([eE](\\+|-)?[0-9]{1,2})/' config/crd/bases/*.yaml
	rm config/crd/bases/*.generated
	$(CONTROLLER_GEN) applyconfiguration paths=./api/...
	$(CONTROLLER_GEN) rbac:roleName=quorate-manager paths=./controllers/... output:rbac:dir=config/rbac
	go run ./hack/fields
	go -C hack/tools/dashboards run . $(CURDIR)/config/grafana

.PHONY: verify
verify: $(KUSTOMIZE) ## Fail when generated files are stale, a manifest does not render or a dependency is not explained
	@before=$$(mktemp -d); trap 'rm -rf "$$before"' EXIT; \
	cp -a --parents $(GENERATED) "$$before" 2>/dev/null || true; \
	$(MAKE) --no-print-directory generate; \
	for path in $(GENERATED); do \
		diff -ruN "$$before/$$path" "$$path" || { \
			echo "stale: $$path was not what 'make generate' makes; it is now, commit it" >&2; exit 1; }; \
	done
	@for dir in crd default operator namespaced prometheus samples; do \
		$(KUSTOMIZE) build config/$$dir >/dev/null || { echo "config/$$dir does not render" >&2; exit 1; }; \
	done
	@for module in $$(awk '/^require/ {on = 1} /^\)/ {on = 0} on && /^\t/ && !/\/\/ indirect/ {print $$1}' go.mod hack/kube/go.mod test/chaos/go.mod hack/tools/dashboards/go.mod); do \
		grep -qF "\`$$module\`" docs/develop/dependencies.md || { echo "docs/develop/dependencies.md does not say why $$module" >&2; exit 1; }; \
	done
	@echo "generated files are current, manifests render, dependencies are explained"

.PHONY: lint
lint: $(GOLANGCI_LINT) $(ACTIONLINT) ## Run golangci-lint with the Kubernetes API linter, and check the workflows
	$(ACTIONLINT) -shellcheck= -pyflakes= .github/workflows/*.yaml
	$(GOLANGCI_LINT) run ./...
	cd hack/kube && $(GOLANGCI_LINT) run --config $(CURDIR)/.golangci.yml ./...
	cd test/chaos && $(GOLANGCI_LINT) run --config $(CURDIR)/.golangci.yml ./...

.PHONY: run
run: ## Run the operator from the shell against the cluster (see PROVIDER)
	go run . $(ARGS)

.PHONY: clean
clean: ## Remove what was built here; the cache stays
	rm -rf bin dist

##@ Tests

.PHONY: unit
unit: ## All tests that need neither root nor Kubernetes
	$(TESTCOUNT) -out bin/counts/unit.json -module . -module hack/kube -module test/chaos -- -short $(ARGS) ./...

.PHONY: test
test: kube-build $(S3_SERVER) $(GCS_SERVER) $(HELM) $(PROMTOOL) ## Unit and integration tests of all modules, against a real kube-apiserver
	@# Servers are waited for more than anything: more tests at a time than there are processors.
	QUORATE_S3_SERVER=$(S3_SERVER) QUORATE_GCS_SERVER=$(GCS_SERVER) QUORATE_HELM=$(HELM) QUORATE_PROMTOOL=$(PROMTOOL) \
		$(TESTCOUNT) -out bin/counts/test.json -module . -module hack/kube -module test/chaos -- \
		-tags=integration -parallel 4 -timeout 45m $(ARGS) ./...

# Not part of test: Node and Azurite take 250 MB.
.PHONY: test-azure
test-azure: $(AZURE_SERVER) ## An archive's store in Azure, against Azurite (installs Node where it is missing)
	QUORATE_AZURE_SERVER=$(AZURE_SERVER) $(TESTCOUNT) -out bin/counts/azure.json -- \
		-tags=integration,azure -count=1 -run '^TestAzure$$' ./cmd/quorate-archive

.PHONY: sim
sim: ## Simulate many random schedules of faults (SIM_RUNS, default 10000), tell what they reached, and hunt all mutants
	mkdir -p bin
	SIM_RUNS=$(or $(SIM_RUNS),10000) $(TESTCOUNT) -v -- -count=1 -timeout 300m ./test/sim/... $(ARGS) 2>&1 | tee bin/sim.log

.PHONY: conformance
conformance: kube-build ## Compare the model of etcd with real servers on many random sequences (SEQUENCES of each version, default 20)
	QUORATE_CONFORMANCE=$(or $(SEQUENCES),20) $(TESTCOUNT) -v -- -tags=integration -count=1 -timeout 60m \
		-run TestTheModelAnswersLikeEtcd -parallel 6 ./internal/etcd $(ARGS)

# A -run in ARGS stands last, and the last one counts: it runs any test that it names.
.PHONY: e2e
e2e: kube-up deploy ## The journeys: what users rely on, end to end on the local Kubernetes, as in CI
	$(TESTCOUNT) -v -out bin/counts/e2e.json -- -tags=e2e -count=1 -timeout 30m -run=^TestJourney $(ARGS) ./test/e2e/...

# Clients of etcd's JSON gateway, from Debian.
.PHONY: gateway-clients
gateway-clients:
	command -v patroni >/dev/null && test -d /usr/lib/python3/dist-packages/etcd3gw || { apt-get update -qq && \
		DEBIAN_FRONTEND=noninteractive apt-get install --yes -qq --no-install-recommends patroni postgresql python3-etcd3gw; }

# The first part has the tests of Azure, too.
.PHONY: e2e-full
e2e-full: $(if $(filter-out 1/%,$(PART)),,test-azure) gateway-clients kube-up deploy $(S3_SERVER) $(GCS_SERVER) $(HELM) $(PROMETHEUS) $(REGISTRY_SERVER) ## All end-to-end tests or a PART of them, and the comparison of the operator's rights with what it used
	QUORATE_S3_SERVER=$(S3_SERVER) QUORATE_GCS_SERVER=$(GCS_SERVER) QUORATE_HELM=$(HELM) QUORATE_PROMETHEUS=$(PROMETHEUS) \
		QUORATE_REGISTRY=$(REGISTRY_SERVER) QUORATE_E2E_PART=$(PART) $(TESTCOUNT) -v -out bin/counts/e2e-full$(subst /,-of-,$(addprefix -,$(PART))).json -- \
		-tags=e2e -count=1 -timeout $(if $(PART),60m,150m) $(ARGS) ./test/e2e/...

.PHONY: chaos
chaos: kube-up deploy bin/quorate-chaos ## Prove that no acknowledged write is lost: whole lives of clusters under random faults (FOR, SEED, LIES)
	bin/quorate-chaos -for $(FOR) $(if $(SEED),-seed $(SEED)) run
	$(if $(filter no,$(LIES)),,bin/quorate-chaos lies)

.PHONY: chaos-short
chaos-short: kube-up deploy ## A short round of chaos with a fixed plan, as in CI
	$(TESTCOUNT) -v -out bin/counts/chaos-short.json -module test/chaos -- -tags=e2e -count=1 -timeout 20m -run=^TestAShortLife .

.PHONY: chaos-compare
chaos-compare: kube-up deploy bin/quorate-chaos ## Measure how long each fault stops writes, with the operator and without it
	bin/quorate-chaos compare

.PHONY: bin/quorate-chaos
bin/quorate-chaos:
	go -C test/chaos build -o $(CURDIR)/$@ .

.PHONY: browser
browser: ## Show the page of `kubectl quorate ui` to a real Chromium (Debian's, installed if missing); pictures go to bin/pictures
	command -v chromium >/dev/null || { apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install --yes -qq \
		--no-install-recommends chromium fonts-inter fonts-noto-core fonts-ipafont-gothic; }
	go -C hack/tools/browser test -mod=mod -count=1 -v $(ARGS) .

.PHONY: bench
bench: kube-up deploy ## Measure the operator against hand-written Pods
	go run ./test/bench $(ARGS)

.PHONY: bench-archive
bench-archive: kube-build $(S3_SERVER) ## Measure what an archive costs, what it loses and how long a restore takes, with an etcd of its own
	go build -o bin/quorate-archive ./cmd/quorate-archive
	go run ./test/bench/archive -archive bin/quorate-archive -s3 $(S3_SERVER) \
		-etcd "$$(ls -d $(QUORATE_CACHE)/etcd-v3.6.* | tail -1)" $(ARGS)

.PHONY: bench-scale
bench-scale: kube-build build ## Measure one operator with 10, 100 and 1000 clusters, on simulated nodes
	go run ./test/bench/scale $(ARGS)

##@ A Kubernetes to try it on

.PHONY: demo
demo: bin/kube ## From nothing to an etcd cluster that scales and heals, step by step
	go run ./test/demo $(ARGS)

.PHONY: kube-build
kube-build: bin/kube ## Compile Kubernetes, etcd and CoreDNS into the cache (minutes, once)
	bin/kube build --etcd=$(ETCD) --kubernetes=$(KUBERNETES)

.PHONY: kube-up
kube-up: bin/kube ## Start the local Kubernetes; with PROVIDER=current check the current one
	bin/kube up$(if $(filter current,$(PROVIDER)),, --etcd=$(ETCD) --kubernetes=$(KUBERNETES))

.PHONY: kube-down
kube-down: bin/kube ## Remove the local Kubernetes and all its data
	bin/kube down

.PHONY: bin/kube
bin/kube:
	go -C hack/kube build -o $(CURDIR)/bin/kube .

##@ Deployment

# Where pack puts the programs and the image.
PACK_DIR ?= bin/image

.PHONY: pack
pack: bin/kube
	GOOS=linux GOARCH=$(ARCH) $(GO_BUILD) -o $(PACK_DIR)/quorate .
	GOOS=linux GOARCH=$(ARCH) $(GO_BUILD) -o $(PACK_DIR)/quorate-archive ./cmd/quorate-archive
	bin/kube pack --ref $(IMG) --arch $(ARCH) --out $(PACK_DIR)/quorate.tar --ca --entrypoint /quorate \
		--file $(PACK_DIR)/quorate=/quorate --file $(PACK_DIR)/quorate-archive=/quorate-archive

.PHONY: image
image: pack ## Build the image as bin/quorate.tar without Docker, and with Docker where its engine answers
	mv $(PACK_DIR)/quorate.tar bin/quorate.tar
	@if docker info >/dev/null 2>&1; then \
		docker build --platform linux/$(ARCH) --build-arg VERSION=$(VERSION) --tag $(IMG) .; fi

.PHONY: load
load: image ## Load the image into the nodes of the local Kubernetes, or of kind with PROVIDER=current
	bin/kube load bin/quorate.tar

.PHONY: install
install: bin/kube $(KUSTOMIZE) ## Install the CRDs
	$(KUSTOMIZE) build config/crd | $(KUBECTL) apply --server-side -f -

.PHONY: manifests
manifests: $(KUSTOMIZE) ## Print what deploy applies (with make -s)
	@mkdir -p $(DEPLOY_DIR)
	@digest=$(if $(wildcard bin/quorate.tar),$$(git hash-object bin/quorate.tar | cut -c1-16),none); \
	printf '%s\n' \
		'# Written by make. The digest makes the Deployment roll when the image behind its tag has changed.' \
		'apiVersion: kustomize.config.k8s.io/v1beta1' \
		'kind: Kustomization' \
		'resources:' \
		'  - ../../config/$(if $(WATCHED),namespaced/operator,default)' \
		$(foreach namespace,$(WATCHED),'  - $(namespace)') \
		'patches:' \
		'  - target: {kind: Deployment, name: quorate-controller-manager}' \
		'    patch: |-' \
		'      - {op: replace, path: /spec/template/spec/containers/0/image, value: "$(IMG)"}' \
		"      - {op: add, path: /spec/template/metadata/annotations/quorate.dev~1image-digest, value: \"$$digest\"}" \
		$(if $(WATCHED),'      - op: add' \
			'        path: /spec/template/spec/containers/0/args/-' \
			'        value: "--namespaces=$(NAMESPACES)"') \
		> $(DEPLOY_DIR)/kustomization.yaml
	@for namespace in $(WATCHED); do \
		mkdir -p $(DEPLOY_DIR)/$$namespace; \
		printf '%s\n' \
			'apiVersion: kustomize.config.k8s.io/v1beta1' \
			'kind: Kustomization' \
			"namespace: $$namespace" \
			'resources: [../../../config/namespaced/binding]' \
			> $(DEPLOY_DIR)/$$namespace/kustomization.yaml; \
	done
	@$(KUSTOMIZE) build $(DEPLOY_DIR)

.PHONY: deploy
deploy: $(if $(filter current,$(PROVIDER)),,load) bin/kube $(KUSTOMIZE) ## Install CRDs and operator, everywhere or in NAMESPACES (PROVIDER=current: push IMG or `make load` before)
	@$(MAKE) --no-print-directory manifests > bin/deploy.yaml
	$(KUBECTL) apply --server-side --force-conflicts -f bin/deploy.yaml
	@# Rights of an earlier deployment that this one does not have.
	$(if $(WATCHED),$(KUBECTL) delete --ignore-not-found clusterrolebinding quorate-manager)
	@$(bound_namespaces) | while read -r namespace; do \
		case ' $(WATCHED) ' in (*" $$namespace "*) ;; \
			(*) $(KUBECTL) --namespace "$$namespace" delete rolebinding quorate-manager </dev/null;; esac; done
	$(KUBECTL) --namespace quorate-system rollout status deployment/quorate-controller-manager --timeout 3m

.PHONY: undeploy
undeploy: bin/kube $(KUSTOMIZE) ## Remove the operator; CRDs and clusters stay, and etcd goes on serving
	@# It needs its rights until it has ended, to give back its Lease: the next one would wait for that.
	$(KUBECTL) --namespace quorate-system delete --ignore-not-found --cascade=foreground deployment quorate-controller-manager
	$(KUSTOMIZE) build config/operator | $(KUBECTL) delete --ignore-not-found -f -
	@$(bound_namespaces) | while read -r namespace; do \
		$(KUBECTL) --namespace "$$namespace" delete rolebinding quorate-manager </dev/null; done
	@echo "The CRDs, all clusters and the namespace quorate-system are still there." \
		"To delete them too: make uninstall-crds CONFIRM=yes"

.PHONY: uninstall-crds
uninstall-crds: bin/kube $(KUSTOMIZE) ## Delete the CRDs and with them ALL CLUSTERS (needs CONFIRM=yes)
	@if [ "$(CONFIRM)" != yes ]; then \
		echo "This deletes every EtcdCluster of the Kubernetes cluster, and the data of those with reclaimPolicy Delete" \
			"or ephemeral storage. If you mean it: make uninstall-crds CONFIRM=yes" >&2; exit 1; fi
	$(KUSTOMIZE) build config/crd | $(KUBECTL) delete --ignore-not-found -f -

include hack/dist/address.mk hack/dist/dist.mk

##@ Tools, built when needed

$(CONTROLLER_GEN):
	go -C hack/tools/generate build -o $@ sigs.k8s.io/controller-tools/cmd/controller-gen

$(KUSTOMIZE):
	go -C hack/tools/kustomize build -o $@ sigs.k8s.io/kustomize/kustomize/v5

$(HELM):
	go -C hack/tools/helm build -ldflags "-s -w" -o $@ helm.sh/helm/v4/cmd/helm

$(COSIGN):
	go -C hack/tools/cosign build -ldflags "-s -w" -o $@ github.com/sigstore/cosign/v3/cmd/cosign

$(REGISTRY_SERVER):
	go -C hack/tools/registry build -ldflags "-s -w" -o $@ github.com/distribution/distribution/v3/cmd/registry

$(S3_SERVER):
	go -C hack/tools/versitygw build -o $@ github.com/versity/versitygw/cmd/versitygw

# The package is only unpacked: nothing is installed, and no service started. Its lists may be old or absent.
$(PROMETHEUS) $(PROMTOOL) &:
	rm -rf $(QUORATE_CACHE)/tools/prometheus-debian && mkdir -p $(QUORATE_CACHE)/tools/prometheus-debian
	cd $(QUORATE_CACHE)/tools/prometheus-debian && { apt-get download prometheus || { apt-get update && apt-get download prometheus; }; } && \
		dpkg -x prometheus_*.deb . && rm prometheus_*.deb

$(GCS_SERVER):
	go -C hack/tools/fake-gcs-server build -ldflags "-s -w" -o $@ github.com/fsouza/fake-gcs-server

$(AZURE_SERVER):
	command -v npm >/dev/null || DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends nodejs npm
	mkdir -p $(QUORATE_CACHE)/tools/azurite-$(AZURE_VERSION)
	cp hack/tools/azurite/*.json $(QUORATE_CACHE)/tools/azurite-$(AZURE_VERSION)
	npm ci --prefix $(QUORATE_CACHE)/tools/azurite-$(AZURE_VERSION) --omit=dev --ignore-scripts --no-audit --no-fund

$(ACTIONLINT):
	go -C hack/tools/actionlint build -o $@ github.com/rhysd/actionlint/cmd/actionlint

$(GOLANGCI_LINT):
	go -C hack/tools/lint build -ldflags "-s -w" -o $@ sigs.k8s.io/kube-api-linter/cmd/golangci-lint-kube-api-linter
