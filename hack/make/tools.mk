# The tools that other targets need. Each is built into the cache on first use.

# Tools are pinned in the go.mod files below hack/tools. They require the same versions of shared libraries as the
# operator, so that Go compiles each library once: see hack/versions.
pinned = $(shell awk '$$1 == "$(2)" {print $$2}' hack/tools/$(1)/go.mod)
GO_VERSION := $(shell go env GOVERSION)
tool = $(QUORATE_CACHE)/tools/$(1)-$(GO_VERSION)/$(2)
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
# The oldest etcd that spec.adopt takes over, as Debian 12 packages it. etcdctl is in the same directory.
ETCD_34 := $(QUORATE_CACHE)/tools/etcd-3.4-debian/usr/bin/etcd
# Debian 12's Patroni cannot sign in again when its token ends. This one runs with the libraries of that package.
PATRONI := $(QUORATE_CACHE)/tools/patroni-debian/usr
TRAEFIK_VERSION := 3.7.1
TRAEFIK := $(QUORATE_CACHE)/tools/traefik-$(TRAEFIK_VERSION)/bin/traefik
HELM3_VERSION := 3.19.0
HELM3 := $(QUORATE_CACHE)/tools/helm-$(HELM3_VERSION)/bin/helm
# The same directory has Redis, which Argo CD needs. Argo CD 2 stands for the versions whose actions have no parameters.
ARGOCD_VERSION := 3.4.3
ARGOCD := $(QUORATE_CACHE)/tools/argocd-$(ARGOCD_VERSION)/bin/argocd
ARGOCD_2 := $(QUORATE_CACHE)/tools/argocd-2.12.3/bin/argocd
ARGOCD_CRDS := $(QUORATE_CACHE)/tools/argocd-crds-$(ARGOCD_VERSION).yaml
GRAFANA_VERSION := $(shell sed -n 's|.*"@grafana/data": "\(.*\)".*|\1|p' hack/tools/grafana/package.json)
GRAFANA_LIBRARY := $(QUORATE_CACHE)/tools/grafana-$(GRAFANA_VERSION)/node_modules
ETCD3_VERSION := $(shell sed -n 's/.*"etcd3": "\(.*\)".*/\1/p' hack/tools/etcd3/package.json)
ETCD3_LIBRARY := $(QUORATE_CACHE)/tools/etcd3-$(ETCD3_VERSION)/node_modules
VAULT_VERSION := 2.0.1
VAULT := $(QUORATE_CACHE)/tools/vault-$(VAULT_VERSION)/bin/vault
KUBEADM_VERSION := 1.34.3
KUBEADM := $(QUORATE_CACHE)/tools/kubeadm-$(KUBEADM_VERSION)/bin/kubeadm
ACTIONLINT := $(call tool,actionlint-$(call pinned,actionlint,github.com/rhysd/actionlint),actionlint)
GOVULNCHECK := $(call tool,govulncheck-$(call pinned,govulncheck,golang.org/x/vuln),govulncheck)
LINT_VERSION := $(call pinned,lint,github.com/golangci/golangci-lint/v2)-$(call pinned,lint,sigs.k8s.io/kube-api-linter)
GOLANGCI_LINT := $(call tool,golangci-lint-$(LINT_VERSION),golangci-lint)

build_tool = $(COMPILE) $(@F) -C hack/tools/$(1) -ldflags "-s -w" -o $@

$(CONTROLLER_GEN):
	@$(call build_tool,generate) sigs.k8s.io/controller-tools/cmd/controller-gen

$(KUSTOMIZE):
	@$(call build_tool,kustomize) sigs.k8s.io/kustomize/kustomize/v5

$(HELM):
	@$(call build_tool,helm) helm.sh/helm/v4/cmd/helm

$(COSIGN):
	@$(call build_tool,cosign) github.com/sigstore/cosign/v3/cmd/cosign

$(REGISTRY_SERVER):
	@$(call build_tool,registry) github.com/distribution/distribution/v3/cmd/registry

$(S3_SERVER):
	@$(call build_tool,versitygw) github.com/versity/versitygw/cmd/versitygw

# Since Debian 13, promtool is a package of its own.
$(PROMETHEUS) $(PROMTOOL) &:
	@hack/make/unpack.sh $(QUORATE_CACHE)/tools/prometheus-debian prometheus
	@test -x $(PROMTOOL) || hack/make/unpack.sh $(QUORATE_CACHE)/tools/prometheus-debian promtool

# Later releases than Debian 12 have a newer etcd, but can run its package.
$(ETCD_34):
	@hack/make/unpack.sh $(QUORATE_CACHE)/tools/etcd-3.4-debian etcd-server etcd-client
	@[[ $$($@ --version) == *'Version: 3.4.'* ]] || \
		SUITE=bookworm hack/make/unpack.sh $(QUORATE_CACHE)/tools/etcd-3.4-debian etcd-server etcd-client

# Ubuntu has no Debian mirror, so it takes Patroni from PyPI.
$(PATRONI):
	@if grep -qx ID=debian /etc/os-release; then SUITE=testing hack/make/unpack.sh $(@D) patroni; else \
		/usr/bin/python3 -m pip install --quiet --no-deps --target $@/lib/python3/dist-packages 'patroni==4.1.*' && \
		ln -s lib/python3/dist-packages/bin $@/bin; fi

# The tag leaves out gRPC's xDS support, which only Google's own network uses.
$(GCS_SERVER):
	@$(call build_tool,fake-gcs-server) -tags=disable_grpc_modules github.com/fsouza/fake-gcs-server

# Installs the npm packages that hack/tools/$(1) pins, for version $(2).
define npm_tool
	@command -v npm >/dev/null || { echo "install Node.js 26 first: $(1) comes from npm" >&2; exit 1; }
	mkdir -p $(QUORATE_CACHE)/tools/$(1)-$(2)
	cp hack/tools/$(1)/*.json $(QUORATE_CACHE)/tools/$(1)-$(2)
	npm ci --prefix $(QUORATE_CACHE)/tools/$(1)-$(2) --engine-strict --omit=dev --ignore-scripts --no-audit --no-fund
endef

$(AZURE_SERVER):
	$(call npm_tool,azurite,$(AZURE_VERSION))

$(ETCD3_LIBRARY):
	$(call npm_tool,etcd3,$(ETCD3_VERSION))

$(GRAFANA_LIBRARY):
	$(call npm_tool,grafana,$(GRAFANA_VERSION))

$(QUORATE_CACHE)/tools/argocd-%/bin/argocd:
	@command -v micromamba >/dev/null || { echo "install micromamba first: Argo CD comes from conda-forge" >&2; exit 1; }
	micromamba create --yes --quiet --prefix $(QUORATE_CACHE)/tools/argocd-$* --channel conda-forge argocd-cli=$* redis-server

# conda-forge's package has no CRDs, but the Go module does.
$(ARGOCD_CRDS):
	mkdir -p $(@D)
	go -C $(@D) mod download github.com/argoproj/argo-cd/v3@v$(ARGOCD_VERSION)
	for kind in application appproject; do echo ---; \
		cat "$$(go env GOMODCACHE)/github.com/argoproj/argo-cd/v3@v$(ARGOCD_VERSION)/manifests/crds/$$kind-crd.yaml"; done > $@

$(TRAEFIK):
	@command -v micromamba >/dev/null || { echo "install micromamba first: Traefik comes from conda-forge" >&2; exit 1; }
	micromamba create --yes --quiet --prefix $(QUORATE_CACHE)/tools/traefik-$(TRAEFIK_VERSION) --channel conda-forge traefik=$(TRAEFIK_VERSION)

$(HELM3):
	@command -v micromamba >/dev/null || { echo "install micromamba first: Helm 3 comes from conda-forge" >&2; exit 1; }
	micromamba create --yes --quiet --prefix $(QUORATE_CACHE)/tools/helm-$(HELM3_VERSION) --channel conda-forge \
		kubernetes-helm=$(HELM3_VERSION)

$(VAULT):
	@command -v micromamba >/dev/null || { echo "install micromamba first: Vault comes from conda-forge" >&2; exit 1; }
	micromamba create --yes --quiet --prefix $(QUORATE_CACHE)/tools/vault-$(VAULT_VERSION) --channel conda-forge vault=$(VAULT_VERSION)

$(KUBEADM):
	@command -v micromamba >/dev/null || { echo "install micromamba first: kubeadm comes from conda-forge" >&2; exit 1; }
	micromamba create --yes --quiet --prefix $(QUORATE_CACHE)/tools/kubeadm-$(KUBEADM_VERSION) --channel conda-forge \
		kubernetes-server=$(KUBEADM_VERSION)

$(ACTIONLINT):
	@$(call build_tool,actionlint) github.com/rhysd/actionlint/cmd/actionlint

$(GOVULNCHECK):
	@$(call build_tool,govulncheck) golang.org/x/vuln/cmd/govulncheck

$(GOLANGCI_LINT):
	@$(call build_tool,lint) sigs.k8s.io/kube-api-linter/cmd/golangci-lint-kube-api-linter
