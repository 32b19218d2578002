##@ Benchmarks

.PHONY: bench
bench: kube-up deploy ## Compare the operator with a StatefulSet run by hand; ARGS=-enforce fails if a target is missed
	go run ./test/bench $(ARGS)

.PHONY: bench-archive
bench-archive: kube-build $(S3_SERVER) ## Measure the cost of continuous backup, how much it can lose and how long a restore takes
	go build -o bin/quorate-archive ./cmd/quorate-archive
	go run ./test/bench/archive -archive bin/quorate-archive -s3 $(S3_SERVER) \
		-etcd "$$(ls -d $(QUORATE_CACHE)/etcd-v3.6.* | tail -1)" $(ARGS)

.PHONY: bench-adopt
bench-adopt: kube-up deploy ## Measure how long writes pause while a running etcd with 100 MB is taken over
	go build -o bin/kubectl-quorate ./cmd/kubectl-quorate
	go run ./test/bench/adopt -plugin $(CURDIR)/bin/kubectl-quorate $(ARGS)

.PHONY: bench-scale
bench-scale: kube-build build ## Measure one operator with 10, 100 and 1000 clusters, on simulated nodes
	go run ./test/bench/scale $(ARGS)

.PHONY: bench-users
bench-users: kube-build build ## Measure how much one broken tenant delays 1000 other EtcdUsers
	go run ./test/bench/scale -users 1000 $(ARGS)
