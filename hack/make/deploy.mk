##@ Deployment

## NAMESPACES: The namespaces that deploy restricts the operator to, such as a,b (default: all)
NAMESPACES ?=
#- ARCH: The architecture of the image, amd64 or arm64 (default: this machine's)
ARCH ?= $(shell go env GOARCH)
## CONFIRM: "yes" confirms uninstall-crds
#- WAIT: "no" makes deploy return before the operator is ready
WAIT ?=

comma := ,
WATCHED = $(strip $(subst $(comma), ,$(NAMESPACES)))
# Where deploy writes its kustomization. It must be two directories below the repository root.
DEPLOY_DIR ?= bin/deploy
# The namespaces in which a restricted operator currently has permissions.
bound_namespaces = $(KUBECTL) get rolebindings --all-namespaces --field-selector metadata.name=quorate-manager \
	--selector app.kubernetes.io/part-of=quorate --output 'jsonpath={range .items[*]}{.metadata.namespace}{"\n"}{end}'

# Where pack puts the programs and the image.
PACK_DIR ?= bin/image

.PHONY: pack
pack: bin/kube
	GOOS=linux GOARCH=$(ARCH) $(GO_BUILD) -o $(PACK_DIR)/quorate .
	GOOS=linux GOARCH=$(ARCH) $(GO_BUILD) -o $(PACK_DIR)/quorate-archive ./cmd/quorate-archive
	bin/kube pack --ref $(IMG) --arch $(ARCH) --out $(PACK_DIR)/quorate.tar --ca --entrypoint /quorate \
		--file $(PACK_DIR)/quorate=/quorate --file $(PACK_DIR)/quorate-archive=/quorate-archive

.PHONY: bin/quorate.tar
bin/quorate.tar: pack
	mv $(PACK_DIR)/quorate.tar $@

.PHONY: image
image: bin/quorate.tar ## Build the image as bin/quorate.tar without Docker, and load it into Docker if that is running
	@if docker info >/dev/null 2>&1; then docker load --input bin/quorate.tar; fi

.PHONY: load
load: bin/quorate.tar ## Load the image into the nodes of the local Kubernetes, or of kind with PROVIDER=current
	bin/kube load bin/quorate.tar

.PHONY: install
install: bin/kube $(KUSTOMIZE) ## Install the CRDs
	$(KUSTOMIZE) build config/crd | $(KUBECTL) apply --server-side -f -

# The command that renders a kustomization. deploy uses kubectl, so that it need not compile kustomize.
RENDER =

.PHONY: manifests
manifests: $(if $(RENDER),,$(KUSTOMIZE)) #- Print the manifests that deploy applies (use make -s)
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
	@$(or $(RENDER),$(KUSTOMIZE) build) $(DEPLOY_DIR)

.PHONY: deploy
deploy: $(if $(filter current,$(PROVIDER)),,load) ## Install the CRDs and the operator (with PROVIDER=current, push IMG or run `make load` first)
	@mkdir -p bin
	@$(MAKE) --no-print-directory manifests RENDER="$(KUBECTL) kustomize" > bin/deploy.yaml
	$(KUBECTL) apply --server-side --force-conflicts -f bin/deploy.yaml
	@# Remove the permissions that an earlier deployment had and this one does not.
	$(if $(WATCHED),$(KUBECTL) delete --ignore-not-found clusterrolebinding quorate-manager)
	@$(bound_namespaces) | while read -r namespace; do \
		case ' $(WATCHED) ' in (*" $$namespace "*) ;; \
			(*) $(KUBECTL) --namespace "$$namespace" delete rolebinding quorate-manager </dev/null;; esac; done
	@[ "$(WAIT)" = no ] || \
		$(KUBECTL) --namespace quorate-system rollout status deployment/quorate-controller-manager --timeout $(call scaled,180) || \
		{ $(KUBECTL) --namespace quorate-system get pods; \
		echo "The operator is not ready. On a slow machine, raise TIMEOUT_SCALE, which multiplies the timeout." >&2; exit 1; }

.PHONY: undeploy
undeploy: bin/kube ## Remove the operator; the CRDs and clusters are kept, and etcd keeps serving
	@# The operator needs its permissions until it exits, to release its Lease. Otherwise its successor has to wait.
	$(KUBECTL) --namespace quorate-system delete --ignore-not-found --cascade=foreground deployment quorate-controller-manager
	$(KUBECTL) kustomize config/operator | $(KUBECTL) delete --ignore-not-found -f -
	@$(bound_namespaces) | while read -r namespace; do \
		$(KUBECTL) --namespace "$$namespace" delete rolebinding quorate-manager </dev/null; done
	@echo "The CRDs, all clusters and the namespace quorate-system are still there." \
		"To delete them too: make uninstall-crds CONFIRM=yes"

.PHONY: uninstall-crds
uninstall-crds: bin/kube $(KUSTOMIZE) #- Delete the CRDs, which deletes ALL CLUSTERS (needs CONFIRM=yes)
	@if [ "$(CONFIRM)" != yes ]; then \
		echo "This deletes every EtcdCluster of the Kubernetes cluster, and the data of those with reclaimPolicy Delete" \
			"or ephemeral storage. If you mean it: make uninstall-crds CONFIRM=yes" >&2; exit 1; fi
	@# The admission policy crd-deletion.quorate.dev takes this as the confirmation.
	$(KUBECTL) get --ignore-not-found -f config/crd/bases -o name | while read -r crd; do \
		$(KUBECTL) annotate "$$crd" helm.sh/resource-policy- </dev/null; done
	$(KUSTOMIZE) build config/crd | $(KUBECTL) delete --ignore-not-found -f -
