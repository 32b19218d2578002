# The tools that other targets need. Each is built into the cache on first use.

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
# The oldest etcd that spec.adopt takes over, as Debian 12 packages it. etcdctl is in the same directory. Later Debian
# releases have a newer etcd, and skip the tests of 3.4.
ETCD_34 := $(QUORATE_CACHE)/tools/etcd-3.4-debian/usr/bin/etcd
TRAEFIK_VERSION := 3.7.1
TRAEFIK := $(QUORATE_CACHE)/tools/traefik-$(TRAEFIK_VERSION)/bin/traefik
KUBEADM_VERSION := 1.34.3
KUBEADM := $(QUORATE_CACHE)/tools/kubeadm-$(KUBEADM_VERSION)/bin/kubeadm
ACTIONLINT := $(call tool,actionlint-$(call pinned,actionlint,github.com/rhysd/actionlint),actionlint)
GOVULNCHECK := $(call tool,govulncheck-$(call pinned,govulncheck,golang.org/x/vuln),govulncheck)
LINT_VERSION := $(call pinned,lint,github.com/golangci/golangci-lint/v2)-$(call pinned,lint,sigs.k8s.io/kube-api-linter)
GOLANGCI_LINT := $(call tool,golangci-lint-$(LINT_VERSION),golangci-lint)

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

$(ETCD_34):
	rm -rf $(QUORATE_CACHE)/tools/etcd-3.4-debian && mkdir -p $(QUORATE_CACHE)/tools/etcd-3.4-debian
	cd $(QUORATE_CACHE)/tools/etcd-3.4-debian && \
		{ apt-get download etcd-server etcd-client || { apt-get update && apt-get download etcd-server etcd-client; }; } && \
		dpkg -x etcd-client_*.deb . && dpkg -x etcd-server_*.deb . && rm etcd-*.deb

$(GCS_SERVER):
	go -C hack/tools/fake-gcs-server build -ldflags "-s -w" -o $@ github.com/fsouza/fake-gcs-server

$(AZURE_SERVER):
	command -v npm >/dev/null || DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends nodejs npm
	mkdir -p $(QUORATE_CACHE)/tools/azurite-$(AZURE_VERSION)
	cp hack/tools/azurite/*.json $(QUORATE_CACHE)/tools/azurite-$(AZURE_VERSION)
	npm ci --prefix $(QUORATE_CACHE)/tools/azurite-$(AZURE_VERSION) --omit=dev --ignore-scripts --no-audit --no-fund

$(TRAEFIK):
	@command -v micromamba >/dev/null || { echo "install micromamba first: Traefik comes from conda-forge" >&2; exit 1; }
	micromamba create --yes --quiet --prefix $(QUORATE_CACHE)/tools/traefik-$(TRAEFIK_VERSION) --channel conda-forge traefik=$(TRAEFIK_VERSION)

$(KUBEADM):
	@command -v micromamba >/dev/null || { echo "install micromamba first: kubeadm comes from conda-forge" >&2; exit 1; }
	micromamba create --yes --quiet --prefix $(QUORATE_CACHE)/tools/kubeadm-$(KUBEADM_VERSION) --channel conda-forge \
		kubernetes-server=$(KUBEADM_VERSION)

$(ACTIONLINT):
	go -C hack/tools/actionlint build -o $@ github.com/rhysd/actionlint/cmd/actionlint

$(GOVULNCHECK):
	go -C hack/tools/govulncheck build -o $@ golang.org/x/vuln/cmd/govulncheck

$(GOLANGCI_LINT):
	go -C hack/tools/lint build -ldflags "-s -w" -o $@ sigs.k8s.io/kube-api-linter/cmd/golangci-lint-kube-api-linter
