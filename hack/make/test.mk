##@ Tests

#- PACKAGES: What coverage tests and measures, such as "./internal/archive ./cmd/quorate-archive" (default: the product)
PACKAGES ?= $(PRODUCT_PACKAGES)
#- PART: The part of e2e-full to run, such as 1/3 (default: all)
PART ?=
#- RACE: "all" makes race test every package
RACE ?=
#- SEQUENCES: How many sequences conformance runs for each etcd version (default 20)
## TEST_ETCD: The minor version of etcd that tests and benchmarks run, such as 3.6 (default: the operator's default)
TEST_ETCD ?=
export TEST_ETCD
# The release that it stands for, as in test/scope.
release_named = $(shell sed -n 's/^.$(1) *= "*\([^"]*\)"*$$/\1/p' internal/cluster/releases/releases.go)
TESTED_ETCD = $(or $(call release_named,$(if $(TEST_ETCD),Etcd$(subst .,,$(TEST_ETCD)),$(call release_named,Default))), \
	$(error TEST_ETCD is "$(TEST_ETCD)": set it to a minor version that Quorate runs, such as 3.6))

TESTCOUNT := go run ./hack/testcount

.PHONY: unit
unit: ## Run the tests that need neither root nor Kubernetes
	$(TESTCOUNT) -out bin/counts/unit.json -module . $(if $(filter Linux,$(shell uname)),-module hack/kube) -module hack/release -module test/chaos -- -short $(ARGS) ./...

# Downloads run in the background. Compilations run one at a time, so that none repeats the work of another.
.PHONY: test-programs
test-programs:
	@hack/make/check-machine.sh test
	@echo "Preparing the tests. The first run downloads and compiles for several minutes."
	@$(call prefetch,. $(if $(wildcard $(HELM)),,hack/tools/helm) $(if $(wildcard $(S3_SERVER)),,hack/tools/versitygw) \
		$(if $(wildcard $(GCS_SERVER)),,hack/tools/fake-gcs-server)) \
	$(MAKE) --silent $(PROMTOOL) $(ETCD_34) & packages=$$!; \
	$(MAKE) --silent bin/kube; \
	bin/kube servers --quick --etcd=$(if $(QUORATE_TEST_FULL),all,newest) --kubernetes=$(KUBERNETES) bin/kubernetes; \
	$(COMPILE) "the operator's packages" ./api/... ./controllers/... ./internal/...; \
	for tool in $(HELM) $(KUSTOMIZE) $(S3_SERVER) $(GCS_SERVER); do $(MAKE) --silent $$tool; done; \
	wait $$packages

# make test needs no program that make demo does not, and uses Go's test cache. That cache does not see what a child
# process reads, so the tests that run Helm, make or the compiler are left to test-rest.
PRODUCT_PACKAGES := . ./api/... ./cmd/... ./controllers/... ./docs ./internal/... ./test/advice ./test/backups
SERVER_PACKAGES := ./internal/etcd/salvage ./test/integration
packages_of = $(patsubst github.com/quorate/quorate%,.%,$(shell go list -e -tags=integration $(1)))
SERVERLESS_PACKAGES = $(filter-out $(SERVER_PACKAGES),$(call packages_of,$(PRODUCT_PACKAGES)))
NEED_MORE_PROGRAMS := Chart|Kustomize|CRDRollback|^TestOperator_|^TestDocs_|TwoMinorsOlder|DamagedDirectories/etcd_3\.5

.PHONY: test test-default test_product test_servers
test: test-$(or $(WHAT),default) ## Run the product's unit tests, the API against a real kube-apiserver, and recovery against real etcd
test-default:
	@hack/make/check-machine.sh test
	@$(MAKE) --silent bin/kube
	@bin/kube servers --quick --etcd=default,$(TESTED_ETCD) --kubernetes=$(KUBERNETES) bin/kubernetes
	@$(COMPILE) "the operator's packages" ./api/... ./controllers/... ./internal/...
	@rm -rf bin/counts/test; failed=0; \
	$(MAKE) --silent --keep-going --jobs=2 test_servers test_product || failed=1; \
	$(TESTCOUNT) -sum bin/counts/test/*.json; exit $$failed

test_product:
	$(TESTCOUNT) -out bin/counts/test/product.json -- -p $$(($$(nproc) + 1)) -timeout 45m $(ARGS) $(SERVERLESS_PACKAGES)

test_servers:
	QUORATE_ONLY_ETCD=3.6,3.7,$(TEST_ETCD) QUORATE_KUBERNETES=$$(readlink bin/kubernetes) $(TESTCOUNT) -out bin/counts/test/servers.json -- \
		-tags=integration '-skip=$(NEED_MORE_PROGRAMS)' -parallel 4 -timeout 45m $(ARGS) $(SERVER_PACKAGES)

WITH_PROGRAMS = QUORATE_S3_SERVER=$(S3_SERVER) QUORATE_GCS_SERVER=$(GCS_SERVER) QUORATE_HELM=$(HELM) \
	QUORATE_PROMTOOL=$(PROMTOOL) QUORATE_KUBERNETES=$$(readlink bin/kubernetes)
# Many of these tests wait for servers, so run more at once than there are CPUs.
INTEGRATION_FLAGS = -tags=integration -count=1 -p $$(($$(nproc) + 2)) -parallel 4 -timeout 45m $(ARGS)
OTHER_MODULES := -module hack/kube -module hack/release -module test/chaos

.PHONY: test-all
test-all: test-programs #- Also run the simulation, all tests with real servers and tools, and the other modules
	$(WITH_PROGRAMS) $(TESTCOUNT) -out bin/counts/test-all.json -first ./test/sim -module . $(OTHER_MODULES) -- \
		$(INTEGRATION_FLAGS) ./...

# CI runs test, test-rest and test-simulation, and so no test twice. Only the tag integration makes test-all do more in
# test/sim and in the sequences of test/backups, which is left to the release check.
OTHER_PACKAGES = $(filter-out $(call packages_of,$(PRODUCT_PACKAGES) $(SERVER_PACKAGES) ./test/sim),$(call packages_of,./...))
TAGGED_FILES = $(shell grep -l '^//go:build.* integration' $(wildcard $(SERVERLESS_PACKAGES:%=%/*_test.go)))
TAGGED_TESTS = $(shell grep -ohE '^func (Test|Fuzz|Example)\w*' $(TAGGED_FILES) | cut -d ' ' -f 2 | paste -sd '|')

.PHONY: test-rest test_tagged test_with_programs test_other_packages test_other_modules
test-rest: test-programs #- Run the tests of test-all that test and test-simulation leave out, as CI does
	@rm -rf bin/counts/test-rest; failed=0; \
	$(MAKE) --silent --keep-going --jobs=2 test_tagged test_with_programs test_other_packages test_other_modules || failed=1; \
	$(TESTCOUNT) -sum bin/counts/test-rest/*.json; exit $$failed

test_tagged:
	$(WITH_PROGRAMS) $(TESTCOUNT) -out bin/counts/test-rest/tagged.json -- \
		'-run=^($(TAGGED_TESTS))$$' $(INTEGRATION_FLAGS) $(sort $(dir $(TAGGED_FILES)))

test_with_programs:
	$(WITH_PROGRAMS) $(TESTCOUNT) -out bin/counts/test-rest/servers.json -- \
		'-run=$(NEED_MORE_PROGRAMS)' $(INTEGRATION_FLAGS) $(SERVER_PACKAGES)

test_other_packages:
	$(WITH_PROGRAMS) $(TESTCOUNT) -out bin/counts/test-rest/packages.json -- $(INTEGRATION_FLAGS) $(OTHER_PACKAGES)

test_other_modules:
	$(WITH_PROGRAMS) $(TESTCOUNT) -out bin/counts/test-rest/modules.json $(OTHER_MODULES) -- $(INTEGRATION_FLAGS) ./...

# These tests have their own clock, so CI can give them the CPU time that others leave.
.PHONY: test-simulation
test-simulation: #- Run the tests of the simulation that need no server, as CI does
	$(TESTCOUNT) -out bin/counts/test-simulation.json -- -count=1 -timeout 60m $(ARGS) ./test/sim

.PHONY: test-full
test-full: #- Run test-all with every supported etcd version and more random cases, as the release check does
	QUORATE_TEST_FULL=yes $(MAKE) --no-print-directory test-all

# A statement counts if a test of any of the packages reaches it, because the planner's tests are not next to its rules.
.PHONY: coverage
coverage: #- Show the statement coverage of PACKAGES; after make test WHAT=all, ARGS=-tags=integration adds real etcd
	@mkdir -p bin
	go test -coverpkg=$$(echo $(PACKAGES) | tr ' ' ,) -coverprofile=bin/coverage.out -timeout 45m $(ARGS) $(PACKAGES)
	go tool cover -html=bin/coverage.out -o bin/coverage.html
	@go tool cover -func=bin/coverage.out | awk '$$NF == "0.0%" || $$1 == "total:"'
	@echo "Listed are the functions that no test reaches. bin/coverage.html shows every statement."

# The race detector slows tests down several times, so it runs on the packages whose goroutines share memory.
RACE_PACKAGES := ./controllers/... ./internal/operator/act ./internal/operator/memory ./internal/operator/observe \
	./internal/etcd ./internal/etcd/source ./internal/archive/... ./internal/plugin/gather ./internal/plugin/ui \
	./internal/plugin/undo ./internal/operator/hashing ./cmd/quorate-archive/...

.PHONY: race
race: ## Run the unit tests of the concurrent packages with the race detector (needs gcc; RACE=all for every package)
	CGO_ENABLED=1 $(TESTCOUNT) -out bin/counts/race.json $(if $(filter all,$(RACE)),-module . -module hack/kube -module hack/release -module test/chaos) -- \
		-race -short -count=1 -timeout 60m $(ARGS) $(if $(filter all,$(RACE)),./...,$(RACE_PACKAGES))

# Not part of test: Node and Azurite take 250 MB.
.PHONY: test-azure
test-azure: $(AZURE_SERVER) #- Test backups to Azure Blob Storage against Azurite (needs Node.js 26)
	QUORATE_AZURE_SERVER=$(AZURE_SERVER) $(TESTCOUNT) -out bin/counts/azure.json -- \
		-tags=integration,azure -count=1 -run '^TestAzure$$' ./cmd/quorate-archive/internal/driver

.PHONY: test-interleavings
test-interleavings: #- Run the backup programs against each other in 10,000 random orders (ARGS=-seeds=N for fewer)
	GOGC=400 go test ./cmd/quorate-archive -count=1 -timeout 5h -run '^TestInterleavings$$' -seeds=10000 $(ARGS)

.PHONY: test-year
test-year: bin/kube #- Live through 400 days of backups with real etcd (ARGS=-year-seed=N for another year)
	bin/kube servers --quick --etcd=newest --kubernetes=$(KUBERNETES) bin/kubernetes
	go test ./cmd/quorate-archive -tags=integration -v -count=1 -timeout 5h -run '^TestYear$$' -days=400 -window=30 $(ARGS)

.PHONY: test-sequences
test-sequences: bin/kube #- Play 1,000 random sequences of the operator's actions against real etcd (ARGS=-seeds=N for fewer)
	bin/kube servers --quick --etcd=newest --kubernetes=$(KUBERNETES) bin/kubernetes
	go test ./test/sequences -tags=integration -v -count=1 -timeout 5h -run '^TestSequences$$' -seeds=1000 -workers=12 $(ARGS)

.PHONY: test-grafana
test-grafana: $(GRAFANA_LIBRARY) #- Load the dashboards with Grafana's own library (needs Node.js 26)
	NODE_PATH=$(GRAFANA_LIBRARY) node --test hack/tools/grafana/dashboards.test.js

.PHONY: test-argocd
test-argocd: $(ARGOCD) $(ARGOCD_2) #- Run the health checks and actions with Argo CD's CLI (installs it with micromamba)
	QUORATE_ARGOCD=$(ARGOCD) QUORATE_ARGOCD_2=$(ARGOCD_2) $(TESTCOUNT) -out bin/counts/argocd.json -- \
		-tags=argocd -count=1 -run=^TestCLI $(ARGS) ./test/argocd

.PHONY: conformance
conformance: kube-build ## Compare the etcd model with real servers on random sequences of requests (SEQUENCES)
	QUORATE_TEST_FULL=yes QUORATE_CONFORMANCE=$(or $(SEQUENCES),20) $(TESTCOUNT) -v -- -tags=integration -count=1 -timeout 60m \
		-run TestTheModelAnswersLikeEtcd -parallel 6 ./test/etcdmodel $(ARGS)

# TestAgreement has the bugs of etcd 3.6. The last -run wins, so one in ARGS can select any end-to-end test.
.PHONY: e2e e2e-default e2e-short
e2e: e2e-$(or $(WHAT),default) ## Run the journeys, the end-to-end tests of what users rely on most
e2e-default e2e-short: $(S3_SERVER) plugin-for-tests kube-policies deploy
	QUORATE_S3_SERVER=$(S3_SERVER) $(TESTCOUNT) -v -out bin/counts/$(@:-default=).json -- \
		-tags=e2e -count=1 -timeout 30m '-run=^TestJourney|^TestAgreement' $(SKIPPED_JOURNEYS) $(ARGS) ./test/e2e

# These four guard neither data nor the quorum, and take over a third of the time. The release check runs them.
e2e-short: SKIPPED_JOURNEYS := '-skip=^TestJourney_(RevertUndoes|DefaultDeny|InvalidSpec|UserInOtherNamespace)'
e2e-short: #- Run the journeys without four long ones, as CI does

# The tests would otherwise compile it while their deadlines run.
.PHONY: plugin-for-tests
plugin-for-tests:
	@$(COMPILE) "the kubectl plugin" -o bin/e2e-plugin/ ./cmd/kubectl-quorate

# Clients of etcd's JSON gateway, from Debian.
.PHONY: gateway-clients
gateway-clients:
	command -v patroni >/dev/null && test -d /usr/lib/python3/dist-packages/etcd3gw || \
		$(APT_INSTALL) patroni postgresql python3-etcd3gw

# The manual deletes a backup folder with it.
.PHONY: aws-client
aws-client:
	command -v aws >/dev/null || $(APT_INSTALL) awscli

.PHONY: e2e-flux
e2e-flux: kube-policies deploy #- Test waiting, pruning and deletion protection with Flux's own libraries
	$(TESTCOUNT) -v -out bin/counts/e2e-flux.json -module test/flux -- -tags=e2e -count=1 -parallel 5 -timeout 20m .

# Serial tests stop nodes or the operator, and mostly wait. They run on a second local Kubernetes, at the same time as
# the parallel tests. With PROVIDER=current, or with tests named in ARGS, everything runs on one Kubernetes.
E2E_GROUPS = $(if $(filter current,$(PROVIDER))$(findstring -run,$(ARGS)),all,serial parallel)
# Tests that load would disturb follow when both groups have ended. They belong to the first part.
E2E_QUIET = $(if $(filter all,$(E2E_GROUPS))$(filter-out 1/%,$(PART)),,quiet)
E2E_COUNTS = bin/counts/e2e-full$(subst /,-of-,$(addprefix -,$(PART)))
E2E_USAGE := bin/e2e-rights
E2E_RELEASE := bin/e2e-dist
E2E_IS_WHOLE = $(if $(PART)$(filter all,$(E2E_GROUPS)),,yes)

# Compiles what tests would otherwise compile while their deadlines run, with the little CPU time that the clusters leave.
.PHONY: e2e-programs
e2e-programs: bin/kube plugin-for-tests $(KUSTOMIZE) $(S3_SERVER) $(GCS_SERVER) $(HELM) $(PROMETHEUS) $(REGISTRY_SERVER) $(ETCD_34)
	$(if $(filter current,$(PROVIDER)),,bin/kube build --addons --etcd=$(ETCD) --kubernetes=$(KUBERNETES))
	@$(COMPILE) cluster-api -C hack/tools/cluster-api -o /dev/null .
	$(MAKE) --silent dist DIST_DIR=$(E2E_RELEASE) VERSION=v0.0.1 IMG=registry.example/quorate \
		ARCHITECTURES=$(ARCH) PLATFORMS=linux-$(ARCH)

# The first part also runs the Azure and Flux tests.
.PHONY: e2e-full
e2e-full: $(if $(filter-out 1/%,$(PART)),,test-azure e2e-flux) gateway-clients aws-client e2e-programs kube-policies deploy ## Run all end-to-end tests, or one PART, and compare the operator's permissions with those it used
	rm -rf $(E2E_COUNTS)-{all,serial,parallel,quiet}.json $(if $(E2E_IS_WHOLE),$(E2E_USAGE))
	$(if $(filter serial,$(E2E_GROUPS)),$(MAKE) --no-print-directory kube-policies deploy QUORATE_KUBE_DIR=$(SERIAL_KUBE_DIR))
	@failed=0; \
	$(MAKE) --no-print-directory --keep-going --jobs=2 $(E2E_GROUPS:%=e2e-group-%) || failed=1; \
	$(if $(E2E_QUIET),$(MAKE) --no-print-directory e2e-group-quiet || failed=1;) \
	$(if $(E2E_IS_WHOLE),$(MAKE) --silent e2e-permissions || failed=1;) \
	$(TESTCOUNT) -sum $(patsubst %,$(E2E_COUNTS)-%.json,$(E2E_GROUPS) $(E2E_QUIET)); exit $$failed

# After a failure, the second Kubernetes is kept so that you can inspect it. make kube-down removes both.
on_second_kube = QUORATE_KUBE_DIR=$(SERIAL_KUBE_DIR) KUBECONFIG=$(SERIAL_KUBE_DIR)/kubeconfig
on_group_kube = $(if $(filter serial,$*),$(on_second_kube))
e2e-group-%:
	$(on_group_kube) QUORATE_E2E_PART=$(PART) QUORATE_E2E_GROUP=$(filter-out all,$*) \
		QUORATE_E2E_USAGE=$(if $(filter current,$(PROVIDER)),,$(CURDIR)/$(E2E_USAGE)) \
		QUORATE_S3_SERVER=$(S3_SERVER) QUORATE_GCS_SERVER=$(GCS_SERVER) QUORATE_HELM=$(HELM) QUORATE_PROMETHEUS=$(PROMETHEUS) \
		QUORATE_REGISTRY=$(REGISTRY_SERVER) QUORATE_ETCD_34=$(ETCD_34) QUORATE_RELEASE=$(CURDIR)/$(E2E_RELEASE) \
		$(TESTCOUNT) -v -lock bin/e2e.lock -out $(E2E_COUNTS)-$*.json -- -tags=e2e -count=1 -timeout 150m $(ARGS) ./test/e2e/...
	$(if $(filter serial,$*),$(on_group_kube) bin/kube down)

.PHONY: e2e-permissions
e2e-permissions: #- Check that the operator used all its permissions in the parts of e2e-full that have run
	go run ./test/permissions $(E2E_USAGE)

# The released operator is built from the Git history, with its own libraries. The test deletes the CRDs, and with them
# all clusters, so it runs on the second local Kubernetes.
RELEASED := f759255d
RELEASED_DIR := $(QUORATE_CACHE)/released-$(RELEASED)
UPGRADE_DIR := $(CURDIR)/bin/e2e-upgrade
manifests_of = $(MAKE) --silent --no-print-directory -C $(1) manifests IMG=$(2) QUORATE_KUBE_DIR=$(SERIAL_KUBE_DIR) \
	RENDER="$(CURDIR)/bin/kube kubectl kustomize"

$(RELEASED_DIR)/bin/quorate.tar:
	@git cat-file -e $(RELEASED) || { echo "This test needs the whole Git history: run git fetch --unshallow" >&2; exit 1; }
	mkdir -p $(RELEASED_DIR)
	git archive $(RELEASED) | tar -x -C $(RELEASED_DIR)
	$(MAKE) --no-print-directory -C $(RELEASED_DIR) bin/quorate.tar IMG=quorate.dev/quorate:released VERSION=v0.0.1

.PHONY: e2e-upgrade
e2e-upgrade: $(RELEASED_DIR)/bin/quorate.tar $(S3_SERVER) bin/kube #- Upgrade the released operator under running clusters, go back, and upgrade again
	$(if $(filter current,$(PROVIDER)),$(error This test needs the local Kubernetes: remove PROVIDER=current))
	$(on_second_kube) bin/kube down
	$(MAKE) --no-print-directory kube-policies deploy QUORATE_KUBE_DIR=$(SERIAL_KUBE_DIR)
	$(on_second_kube) bin/kube load $<
	mkdir -p $(UPGRADE_DIR)
	$(call manifests_of,$(RELEASED_DIR),quorate.dev/quorate:released) > $(UPGRADE_DIR)/released.yaml
	$(on_second_kube) bin/kube kubectl kustomize $(RELEASED_DIR)/config/operator | \
		sed 's|^\( *image:\) .*|\1 quorate.dev/quorate:released|' > $(UPGRADE_DIR)/released-operator.yaml
	$(call manifests_of,.,$(IMG)) > $(UPGRADE_DIR)/current.yaml
	$(on_second_kube) QUORATE_UPGRADE=$(UPGRADE_DIR) QUORATE_S3_SERVER=$(S3_SERVER) $(TESTCOUNT) -v \
		-out bin/counts/e2e-upgrade.json -- -tags=e2e,upgrade -count=1 -timeout 30m -run=^TestOperatorUpgrade $(ARGS) ./test/e2e
	$(on_second_kube) bin/kube down

# Not part of e2e-full: Debian has no Traefik, and not every machine has micromamba.
.PHONY: e2e-traefik
e2e-traefik: $(TRAEFIK) kube-policies deploy #- Run Traefik with read access to one prefix (installs it with micromamba)
	QUORATE_TRAEFIK=$(TRAEFIK) $(TESTCOUNT) -v -out bin/counts/e2e-traefik.json -- \
		-tags=e2e,traefik -count=1 -run=^TestTraefik $(ARGS) ./test/e2e

.PHONY: e2e-node
e2e-node: $(ETCD3_LIBRARY) kube-policies deploy #- Scale down under the Node.js client etcd3 (needs Node.js 26)
	QUORATE_ETCD3=$(ETCD3_LIBRARY) $(TESTCOUNT) -v -out bin/counts/e2e-node.json -- \
		-tags=e2e,node -count=1 -run=^TestNodeClient $(ARGS) ./test/e2e

.PHONY: e2e-argocd
e2e-argocd: $(ARGOCD) $(ARGOCD_CRDS) $(S3_SERVER) kube-policies deploy #- Recover a deleted namespace under the real Argo CD (installs it with micromamba)
	QUORATE_ARGOCD=$(ARGOCD) QUORATE_ARGOCD_CRDS=$(ARGOCD_CRDS) QUORATE_S3_SERVER=$(S3_SERVER) $(TESTCOUNT) -v \
		-out bin/counts/e2e-argocd.json -- -tags=e2e,argocd -count=1 -timeout 20m -run=^TestArgoCD $(ARGS) ./test/e2e

.PHONY: e2e-vault
e2e-vault: $(VAULT) kube-policies deploy #- Check that Vault keeps its lock in rollouts while Services lag (installs it with micromamba)
	QUORATE_VAULT=$(VAULT) $(TESTCOUNT) -v -out bin/counts/e2e-vault.json -- \
		-tags=e2e,vault -count=1 -run=^TestVault $(ARGS) ./test/e2e

# Patroni runs as the user postgres, which may not read the cache.
.PHONY: e2e-patroni
e2e-patroni: gateway-clients $(PATRONI) kube-policies deploy #- Check that Patroni keeps its PostgreSQL primary in every planned operation
	copy=$$(mktemp -d); trap 'rm -rf "$$copy"' EXIT; cp -r $(PATRONI)/. "$$copy"; chmod -R a+rX "$$copy"; \
	PATH="$$copy/bin:$$PATH" PYTHONPATH="$$copy/lib/python3/dist-packages" $(TESTCOUNT) -v -out bin/counts/e2e-patroni.json -- \
		-tags=e2e,patroni -count=1 -timeout 60m -run=Patroni $(ARGS) ./test/e2e

.PHONY: e2e-kubeadm
e2e-kubeadm: $(KUBEADM) kube-policies deploy #- Run kubeadm's check of etcd, and take over its etcd under a running kube-apiserver (installs kubeadm with micromamba)
	QUORATE_KUBEADM=$(KUBEADM) $(TESTCOUNT) -v -out bin/counts/e2e-kubeadm.json -- \
		-tags=e2e,kubeadm -count=1 -timeout 20m -run=Kubeadm $(ARGS) ./test/e2e

.PHONY: e2e-sources
e2e-sources: $(HELM) $(HELM3) $(ARGOCD) $(ARGOCD_CRDS) kube-policies deploy #- Run the manual's recipes for taking over charts and operators (installs Helm 3 and Argo CD with micromamba)
	PATH="$(dir $(HELM3)):$$PATH" QUORATE_ARGOCD=$(ARGOCD) QUORATE_ARGOCD_CRDS=$(ARGOCD_CRDS) \
		QUORATE_HELM=$(HELM) QUORATE_HELM3=$(HELM3) $(TESTCOUNT) -v -out bin/counts/e2e-sources.json -- \
		-tags=e2e,sources,argocd -count=1 -timeout 40m -parallel 1 -run=^TestSources $(ARGS) ./test/e2e

.PHONY: chromium
chromium:
	command -v chromium >/dev/null || $(APT_INSTALL) chromium fonts-inter fonts-noto-core fonts-ipafont-gothic

.PHONY: browser
browser: chromium plugin-for-tests kube-up deploy ## Test `kubectl quorate ui` in Chromium, also with a node and the operator down; screenshots go to bin/pictures
	go -C hack/tools/browser test -mod=mod -tags=e2e -count=1 -timeout 30m -v $(ARGS) .

.PHONY: browser-fixtures
browser-fixtures: chromium #- Run only the tests of `make browser` that need no Kubernetes
	go -C hack/tools/browser test -mod=mod -count=1 -v $(ARGS) .

.PHONY: readme
readme: #- Regenerate the README's screenshot
	$(MAKE) --no-print-directory browser-fixtures ARGS=-run=Readme
	cp bin/pictures/readme.png docs/images/ui.png
