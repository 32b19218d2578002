##@ Tests

## PART: The part of e2e-full to run, such as 1/3 (default: all)
PART ?=
## RACE: "all" makes race test every package
RACE ?=
## SIM_RUNS: How many schedules sim runs (default 10000)
## SEQUENCES: How many sequences conformance runs for each etcd version (default 20)

TESTCOUNT := go run ./hack/testcount

.PHONY: unit
unit: ## Run the tests that need neither root nor Kubernetes
	$(TESTCOUNT) -out bin/counts/unit.json -module . -module hack/kube -module test/chaos -- -short $(ARGS) ./...

# Downloads run in the background. Compilations run one at a time, so that none repeats the work of another.
.PHONY: test-programs
test-programs:
	@echo "Preparing the tests. The first run downloads and compiles for several minutes."
	@$(call prefetch,. $(if $(wildcard $(HELM)),,hack/tools/helm) $(if $(wildcard $(S3_SERVER)),,hack/tools/versitygw) \
		$(if $(wildcard $(GCS_SERVER)),,hack/tools/fake-gcs-server)) \
	$(MAKE) --silent $(PROMTOOL) $(ETCD_34) & packages=$$!; \
	$(MAKE) --silent bin/kube; \
	bin/kube servers --quick --etcd=newest --kubernetes=$(KUBERNETES) bin/kubernetes; \
	$(COMPILE) "the operator's packages" ./api/... ./controllers/... ./internal/...; \
	for tool in $(HELM) $(KUSTOMIZE) $(S3_SERVER) $(GCS_SERVER); do $(MAKE) --silent $$tool; done; \
	wait $$packages

.PHONY: test
test: test-programs ## Run the unit and integration tests of all modules, against a real kube-apiserver
	@# Many of these tests wait for servers, so run more at once than there are CPUs. The simulation uses the idle time.
	QUORATE_S3_SERVER=$(S3_SERVER) QUORATE_GCS_SERVER=$(GCS_SERVER) QUORATE_HELM=$(HELM) QUORATE_PROMTOOL=$(PROMTOOL) \
		QUORATE_KUBERNETES=$$(readlink bin/kubernetes) $(TESTCOUNT) -out bin/counts/test.json -first ./test/sim \
		-module . -module hack/kube -module test/chaos -- -exec=$(CURDIR)/hack/make/run-test.sh \
		-tags=integration -p $$(($$(nproc) + 2)) -parallel 4 -timeout 45m $(ARGS) ./...

# The race detector slows tests down several times, so CI runs it on the packages whose goroutines share memory.
RACE_PACKAGES := ./controllers/... ./internal/operator/act ./internal/operator/memory ./internal/operator/observe \
	./internal/etcd ./internal/archive ./internal/plugin/gather ./internal/plugin/ui ./cmd/quorate-archive

.PHONY: race
race: ## Run the unit tests of the concurrent packages with the race detector (needs gcc; RACE=all for every package)
	CGO_ENABLED=1 $(TESTCOUNT) -out bin/counts/race.json $(if $(filter all,$(RACE)),-module . -module hack/kube -module test/chaos) -- \
		-race -short -timeout 60m $(ARGS) $(if $(filter all,$(RACE)),./...,$(RACE_PACKAGES))

# Not part of test: Node and Azurite take 250 MB.
.PHONY: test-azure
test-azure: $(AZURE_SERVER) ## Test backups to Azure Blob Storage against Azurite (installs Node.js if it is missing)
	QUORATE_AZURE_SERVER=$(AZURE_SERVER) $(TESTCOUNT) -out bin/counts/azure.json -- \
		-tags=integration,azure -count=1 -run '^TestAzure$$' ./cmd/quorate-archive

.PHONY: sim
sim: ## Simulate random fault schedules (SIM_RUNS), report their coverage, and check that every mutant is caught
	mkdir -p bin
	SIM_RUNS=$(or $(SIM_RUNS),10000) $(TESTCOUNT) -v -- -count=1 -timeout 300m ./test/sim/... $(ARGS) 2>&1 | tee bin/sim.log

.PHONY: conformance
conformance: kube-build ## Compare the etcd model with real servers on random sequences of requests (SEQUENCES)
	QUORATE_CONFORMANCE=$(or $(SEQUENCES),20) $(TESTCOUNT) -v -- -tags=integration -count=1 -timeout 60m \
		-run TestTheModelAnswersLikeEtcd -parallel 6 ./internal/etcd $(ARGS)

# The last -run wins, so one in ARGS can select any end-to-end test.
.PHONY: e2e
e2e: kube-up deploy ## Run the journeys, the end-to-end tests of what users rely on most, as CI does
	$(TESTCOUNT) -v -out bin/counts/e2e.json -- -tags=e2e -count=1 -timeout 30m -run=^TestJourney $(ARGS) ./test/e2e/...

# Clients of etcd's JSON gateway, from Debian.
.PHONY: gateway-clients
gateway-clients:
	command -v patroni >/dev/null && test -d /usr/lib/python3/dist-packages/etcd3gw || { apt-get update -qq && \
		DEBIAN_FRONTEND=noninteractive apt-get install --yes -qq --no-install-recommends patroni postgresql python3-etcd3gw; }

.PHONY: e2e-flux
e2e-flux: kube-up deploy ## Test waiting, pruning and deletion protection with Flux's own libraries
	$(TESTCOUNT) -v -out bin/counts/e2e-flux.json -module test/flux -- -tags=e2e -count=1 -parallel 5 -timeout 20m .

# The first part also runs the Azure and Flux tests.
.PHONY: e2e-full
e2e-full: $(if $(filter-out 1/%,$(PART)),,test-azure e2e-flux) gateway-clients kube-up deploy $(S3_SERVER) $(GCS_SERVER) $(HELM) $(PROMETHEUS) $(REGISTRY_SERVER) $(ETCD_34) ## Run all end-to-end tests, or one PART, and compare the operator's permissions with those it used
	QUORATE_S3_SERVER=$(S3_SERVER) QUORATE_GCS_SERVER=$(GCS_SERVER) QUORATE_HELM=$(HELM) QUORATE_PROMETHEUS=$(PROMETHEUS) \
		QUORATE_REGISTRY=$(REGISTRY_SERVER) QUORATE_ETCD_34=$(ETCD_34) QUORATE_E2E_PART=$(PART) $(TESTCOUNT) -v -out bin/counts/e2e-full$(subst /,-of-,$(addprefix -,$(PART))).json -- \
		-tags=e2e -count=1 -timeout $(if $(PART),60m,150m) $(ARGS) ./test/e2e/...

# Not part of e2e-full: Debian has no Traefik, and not every machine has micromamba.
.PHONY: e2e-traefik
e2e-traefik: $(TRAEFIK) kube-up deploy ## Run Traefik with read access to one prefix (installs it with micromamba)
	QUORATE_TRAEFIK=$(TRAEFIK) $(TESTCOUNT) -v -out bin/counts/e2e-traefik.json -- \
		-tags=e2e,traefik -count=1 -run=^TestTraefik $(ARGS) ./test/e2e

.PHONY: e2e-kubeadm
e2e-kubeadm: $(KUBEADM) kube-up deploy ## Take over kubeadm's etcd under a running kube-apiserver (installs kubeadm with micromamba)
	QUORATE_KUBEADM=$(KUBEADM) $(TESTCOUNT) -v -out bin/counts/e2e-kubeadm.json -- \
		-tags=e2e,kubeadm -count=1 -timeout 20m -run=^TestAdoptKubeadm $(ARGS) ./test/e2e

.PHONY: browser
browser: ## Test `kubectl quorate ui` in Chromium (installed if it is missing); screenshots go to bin/pictures
	command -v chromium >/dev/null || { apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install --yes -qq \
		--no-install-recommends chromium fonts-inter fonts-noto-core fonts-ipafont-gothic; }
	go -C hack/tools/browser test -mod=mod -count=1 -v $(ARGS) .

.PHONY: readme
readme: ## Regenerate the README's status sample and screenshot
	go test ./internal/plugin/view -count=1 -run Readme -update
	$(MAKE) --no-print-directory browser ARGS=-run=Readme
	cp bin/pictures/readme.png docs/images/ui.png
