##@ Simulation

#- SIM_RUNS: How many fixed schedules sim plays (default 400; with fewer, it does not check their coverage)

.PHONY: sim
sim: ## Play the fixed and stored fault schedules, check their coverage, and check that every mutant is caught
	mkdir -p bin/sim
	SIM_RUNS=$(SIM_RUNS) $(TESTCOUNT) -v -- -count=1 -timeout $(if $(SIM_RUNS),300m,60m) ./test/sim -sim.gate $(ARGS) 2>&1 | \
		tee bin/sim.log

.PHONY: sim-search
sim-search: ## Play new fault schedules on all CPUs (FOR, SEED), and save those that fail in bin/sim
	mkdir -p bin/sim
	go test -v -count=1 -timeout 0 -run '^TestSchedules$$' ./test/sim -sim.for=$(FOR) $(if $(SEED),-sim.seed=$(SEED)) $(ARGS) 2>&1 | \
		tee bin/sim/search.log
