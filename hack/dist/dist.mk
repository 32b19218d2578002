# What a release consists of. The Makefile includes this. It must work on macOS, with make 3.81, bash 3.2 and BSD tools.

##@ Release

#- TOOLCHAIN: "release" downloads and uses the Go patch that the Dockerfile names, instead of the installed Go
ifeq ($(TOOLCHAIN),release)
export GOTOOLCHAIN := go$(shell sed -n 's/^FROM .* golang:\([0-9.]*\) .*/\1/p' Dockerfile)
endif
#- ARCHITECTURES: The architectures of a release's image (default: amd64 arm64)
ARCHITECTURES ?= amd64 arm64
#- PLATFORMS: The platforms of a release's kubectl plugin, such as linux-amd64 (default: all six)
PLATFORMS ?= $(foreach system,linux darwin windows,$(system)-amd64 $(system)-arm64)
#- DIST_DIR: Where dist writes the release (default dist)
DIST_DIR ?= dist
WORK := bin/dist
CHART_VERSION = $(patsubst v%,%,$(VERSION))
## REGISTRY: Where publish pushes the release
REGISTRY ?=
#- CHARTS: Where publish pushes the charts quorate and etcd-cluster (default: REGISTRY/charts, or REGISTRY on Docker Hub)
# Docker Hub has no nested repositories, so the chart shares the image's. Their tags differ: 0.2.0 and v0.2.0.
CHARTS ?= $(REGISTRY)$(if $(filter docker.io/% index.docker.io/% registry-1.docker.io/%,$(REGISTRY)),,/charts)
#- SIGN: The cosign key that publish signs with, or "keyless" to sign as the logged-in identity
SIGN ?=
# The files name no services: without them cosign would ask Sigstore's public ones, which only SIGN=keyless means to do.
signer = $(if $(filter keyless,$(SIGN)),,--key '$(SIGN)' --signing-config hack/dist/cosign/signing-config.json \
	--trusted-root hack/dist/cosign/trusted-root.json)

# An overlay of config/$(1) with the release's image, after lines that tell what the file is for.
define manifest
	@mkdir -p $(WORK)/$(1)
	@printf '%s\n' \
		'apiVersion: kustomize.config.k8s.io/v1beta1' \
		'kind: Kustomization' \
		'resources: [../../../config/$(1)]' \
		"images: [{name: quorate.dev/quorate, newName: $(IMG), newTag: $(VERSION), digest: '$$(cat $(WORK)/digest)'}]" \
		> $(WORK)/$(1)/kustomization.yaml
	{ printf '# %s\n' 'Quorate $(VERSION): $(3)' $(4); $(KUSTOMIZE) build $(WORK)/$(1) | sed $(pin_runbooks); } > $(DIST_DIR)/$(2)
endef

# Alerts link to the runbooks of the release, as the operator's messages do.
pin_runbooks = '/runbook_url/s|/blob/main/|/blob/$(REVISION)/|'

.PHONY: bin/release
bin/release:
	@$(COMPILE) $@ -C hack/release -ldflags "-s -w" -o $(CURDIR)/$@ .

.PHONY: release-version
release-version:
	@[[ '$(VERSION)' =~ ^v[0-9]+\.[0-9]+\.[0-9]+(-[0-9A-Za-z.-]+)?$$ ]] || { \
		echo "VERSION is $(VERSION): give the release's, as in VERSION=v0.2.0" >&2; exit 1; }

.PHONY: release-image
release-image:
	@[[ '$(IMG)' =~ ^[^:@]+(:[0-9]+/[^:@]+)?$$ ]] || { \
		echo "IMG is $(IMG): give the image without tag, as in IMG=registry.example/quorate; its tag is $(VERSION)" >&2; exit 1; }

.PHONY: release-registry
release-registry:
	@[[ '$(REGISTRY)' =~ ^[^/@]*[.:][^/@]*(/[^:@]*[^:@/])?$$ ]] || { \
		echo "REGISTRY is '$(REGISTRY)': give the host and perhaps a path, as in REGISTRY=registry.example/team" >&2; exit 1; }

# Writes IMG for all ARCHITECTURES to ARCHIVE, and its digest to $(WORK)/digest. It needs bin/release.
.PHONY: image-archive
image-archive:
	for architecture in $(ARCHITECTURES); do \
		$(MAKE) --no-print-directory pack ARCH=$$architecture PACK_DIR=$(WORK)/$$architecture; done
	bin/release join --ref $(IMG) --out $(ARCHIVE) $(ARCHITECTURES:%=$(WORK)/%/quorate.tar) > $(WORK)/digest

.PHONY: dist
dist: release-version release-image bin/kube bin/release $(KUSTOMIZE) $(HELM) ## Write the release files to dist/ (VERSION=v0.2.0 IMG=registry.example/quorate)
	rm -rf $(DIST_DIR) $(WORK)
	mkdir -p $(DIST_DIR) $(WORK)
	$(MAKE) --no-print-directory image-archive IMG=$(IMG):$(VERSION) ARCHIVE=$(DIST_DIR)/quorate-image.tar
	$(call manifest,default,quorate.yaml,all that is needed to run it.,\
		'Install or upgrade: kubectl apply --server-side --force-conflicts -f quorate.yaml' \
		'Never delete what is in this file: with the CRDs go all clusters. quorate-operator.yaml is for that.')
	$(call manifest,crd,quorate-crds.yaml,the CRDs and their admission policies.,'Never delete them: with them go all clusters.')
	$(call manifest,operator,quorate-operator.yaml,the operator without CRDs and namespace.,\
		'All clusters serve on when it is deleted.')
	$(call manifest,prometheus,quorate-monitoring.yaml,monitors and alerts for the Prometheus operator.)
	@# Links become files, which sed then changes.
	cp -RL charts/quorate $(WORK)/chart
	sed -i.checkout -e 's|quorate.dev/quorate:dev|$(IMG):$(VERSION)|' -e "s|image-digest: .*|image-digest: $$(cat $(WORK)/digest)|" \
		$(WORK)/chart/Chart.yaml
	sed -i.checkout 's|repository: quorate.dev/quorate$$|repository: $(IMG)|' $(WORK)/chart/values.yaml
	sed $(pin_runbooks) config/prometheus/alerts.yaml > $(WORK)/chart/files/prometheus/alerts.yaml
	rm $(WORK)/chart/*.checkout
	cp -R charts/etcd-cluster $(WORK)/cluster-chart
	@# Helm packs the times of the files: without them the same chart gives the same bytes.
	TZ=UTC0 find $(WORK)/chart $(WORK)/cluster-chart -exec touch -t 197001010000 {} +
	$(HELM) package $(WORK)/chart $(WORK)/cluster-chart --version $(CHART_VERSION) --app-version $(VERSION) --destination $(DIST_DIR)
	if [ -d cmd/kubectl-quorate ]; then for platform in $(PLATFORMS); do \
		GOOS=$${platform%-*} GOARCH=$${platform#*-} $(GO_BUILD) -o $(WORK)/plugins/$$platform/ ./cmd/kubectl-quorate; done; fi
	go -C hack/tools/sbom run . -version $(VERSION) -time "$$(git log -1 --format=%cI 2>/dev/null)" \
		$(patsubst %,$(CURDIR)/$(WORK)/$(firstword $(ARCHITECTURES))/%,quorate quorate-archive) \
		$$(ls -d $(CURDIR)/$(WORK)/plugins/$(firstword $(PLATFORMS))/* 2>/dev/null) > $(DIST_DIR)/quorate.cdx.json
	go run ./hack/dist -version $(VERSION) -source $(SOURCE) -crds config/crd/bases $$([ ! -d $(WORK)/plugins ] || echo -plugins $(WORK)/plugins) $(DIST_DIR)
	@ls -l $(DIST_DIR)

.PHONY: publish
publish: release-version release-registry bin/release $(if $(SIGN),$(COSIGN)) ## Build a release and push it to a registry (REGISTRY=registry.example/team; optional: VERSION=v0.2.0 SIGN=cosign.key)
	bin/release check $(REGISTRY)/quorate $(CHARTS)/quorate $(CHARTS)/etcd-cluster
	$(MAKE) --no-print-directory dist IMG=$(REGISTRY)/quorate
	bin/release publish --image $(DIST_DIR)/quorate-image.tar --sbom $(DIST_DIR)/quorate.cdx.json \
		--chart $(DIST_DIR)/quorate-$(CHART_VERSION).tgz --chart $(DIST_DIR)/etcd-cluster-$(CHART_VERSION).tgz \
		--charts $(CHARTS) --out $(WORK)/published
	$(if $(SIGN),xargs $(COSIGN) sign --yes $(signer) < $(WORK)/published)
	$(if $(SIGN),$(COSIGN) sign-blob --yes $(signer) --bundle $(DIST_DIR)/checksums.txt.sigstore.json $(DIST_DIR)/checksums.txt)
	@printf '%s\n' 'Install it with Helm, or with $(DIST_DIR)/quorate.yaml:' \
		'  helm upgrade --install quorate $(DIST_DIR)/quorate-$(CHART_VERSION).tgz --namespace quorate-system --create-namespace'

NODE_ARCHITECTURES = $(shell $(KUBECTL) get nodes --selector kubernetes.io/os=linux --output 'jsonpath={..nodeInfo.architecture}')
empty :=

# It needs neither Helm nor Kustomize.
.PHONY: quickstart
quickstart: release-version $(if $(REGISTRY),release-registry bin/release) ## Build the image for your nodes only, and install it and the plugin (PROVIDER=current; except on kind, REGISTRY=registry.example/team)
	@[ '$(PROVIDER)' = current ] || { echo "Add PROVIDER=current to install on the cluster of your kubeconfig." >&2; exit 1; }
ifeq ($(REGISTRY),)
	@[[ "$$($(KUBECTL) config current-context)" = kind-* ]] || { \
		echo "The current context is not a kind cluster, so add a registry, as in REGISTRY=registry.example/team" >&2; exit 1; }
	$(KUBECTL) get nodes
	$(MAKE) --no-print-directory --jobs=1 load deploy IMG=quorate.dev/quorate:$(VERSION) ARCH=$(firstword $(NODE_ARCHITECTURES))
else
	bin/release check $(REGISTRY)/quorate
	$(MAKE) --no-print-directory quickstart-operator ARCHITECTURES='$(sort $(NODE_ARCHITECTURES))' WORK=bin/quickstart
endif
	$(MAKE) --no-print-directory install-plugin

# A bare go install lacks GO_FLAGS, so it would compile the operator's packages again.
.PHONY: install-plugin
install-plugin: #- Install the kubectl plugin in Go's bin directory
	go install $(LINK_FLAGS) ./cmd/kubectl-quorate

# The tag names the architectures, so that publish can still use the plain one.
.PHONY: quickstart-operator
quickstart-operator:
	@[ -n '$(ARCHITECTURES)' ] || { echo "kubectl found no Linux nodes: check your kubeconfig with kubectl get nodes" >&2; exit 1; }
	$(MAKE) --no-print-directory image-archive ARCHIVE=$(WORK)/image.tar \
		IMG=$(REGISTRY)/quorate:$(VERSION)-$(subst $(empty) ,-,$(ARCHITECTURES))
	bin/release publish --image $(WORK)/image.tar --out $(WORK)/published
	$(MAKE) --no-print-directory deploy IMG=$$(cat $(WORK)/published)

#- SINCE: The release that notes compares with (default: the previous tag)
SINCE ?= $(shell git describe --tags --abbrev=0 --match 'v*' HEAD^ 2>/dev/null)

.PHONY: notes
notes: #- Print release notes, such as new fields and changed defaults (VERSION=v0.2.0 SINCE=v0.1.0; use make -s)
	@go run ./hack/notes -source $(SOURCE) -version $(VERSION) -since '$(SINCE)'
