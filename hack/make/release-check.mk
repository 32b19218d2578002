# The release check. make help lists it with the other targets of a release, in hack/dist/dist.mk.

#- PARTS: The parts that release-check runs, such as "sim chaos", or "outdated" (default: those without a pass)
PARTS ?=

# A variable such as ARGS, PART or MUTANTS would narrow a part, and its pass would still be recorded. So the parts get
# none of make's flags, and only these of the variables that make help lists.
RELEASE_CHECK_KEEPS := QUORATE_CACHE QUORATE_KUBE_DIR BINARIES_MIRROR TIMEOUT_SCALE TOOLCHAIN
listed_variables = $(shell sed -n 's/^.[^ ] \([A-Z_][A-Z_]*\): .*/\1/p' $(MAKEFILE_LIST))
release_check = env $(addprefix -u ,MAKEFLAGS MFLAGS MAKELEVEL $(filter-out $(RELEASE_CHECK_KEEPS),$(listed_variables))) \
	bin/releasecheck

.PHONY: release-check
release-check: bin/releasecheck ## Run all checks that a release needs, or some PARTS; it takes hours, and continues where it stopped
	@$(release_check) $(addprefix -seed=,$(SEED)) $(ARGS) $(PARTS)

.PHONY: release-check-table
release-check-table: bin/releasecheck #- Show the results of release-check, and fail unless all parts passed on this commit
	@$(release_check) -table $(ARGS)

# It is not started with go run, which would not pass on a signal.
.PHONY: bin/releasecheck
bin/releasecheck:
	@go build -o $@ ./hack/releasecheck
