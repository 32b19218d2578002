# Build, test and deploy Quorate. `make help` lists the targets, which are in hack/make by topic.

# The flags are not in .SHELLFLAGS, because make 3.81, which macOS ships, ignores that variable.
SHELL := $(if $(SUDO_UID),hack/make/sudo-shell.sh,/bin/bash) -euo pipefail
.DELETE_ON_ERROR:
.DEFAULT_GOAL := help

# `make help` prints the comment after "##" on a target's line, and the "## NAME: text" line above a variable.
# With "#-" instead, only `make help WHAT=all` lists the target or the variable.
## WHAT: A variant of test, e2e, chaos or bench. make e2e WHAT=vault is the same as make e2e-vault
WHAT :=
## IMG: The operator's image (default quorate.dev/quorate:dev)
IMG ?= quorate.dev/quorate:dev
## PROVIDER: "current" uses the cluster of your kubeconfig (kind, cloud) instead of the local Kubernetes
PROVIDER ?=
## ARGS: Extra arguments for run, demo and the benchmarks, or extra flags for go test
ARGS ?=
## VERSION: The version that the binaries report (default: the commit's tag, or one made from the commit)
VERSION ?= $(shell hack/make/version.sh)
# What links to the manual point to: VERSION if it is a tag of this commit, and otherwise the commit.
REVISION = $(shell { git tag --points-at HEAD | grep -Fx -e '$(VERSION)' || git rev-parse --short=12 HEAD; } 2>/dev/null || echo main)

# The cache is outside the checkout and keyed by version, so a fresh clone does not build everything again.
#- QUORATE_CACHE: Where built tools and Kubernetes are kept (default ~/.cache/quorate)
QUORATE_CACHE ?= $(or $(XDG_CACHE_HOME),$(HOME)/.cache)/quorate
#- QUORATE_KUBE_DIR: Where the local Kubernetes keeps its state (default /var/lib/quorate-kube)
QUORATE_KUBE_DIR ?= /var/lib/quorate-kube
# The second local Kubernetes, which e2e-full uses for its serial tests.
SERIAL_KUBE_DIR := $(QUORATE_KUBE_DIR)-serial
export PROVIDER IMG QUORATE_CACHE QUORATE_KUBE_DIR

# Everything is compiled with the same flags, so Kubernetes, the operator, tools and tests share Go's build cache.
# Leaving out DWARF saves an eighth of the compile time and does not affect stack traces or profiles.
# go test does not run vet, which type-checks every dependency again, because make lint does.
GO_FLAGS := -trimpath -gcflags=all=-dwarf=false -vet=off
# The compiler and linker are faster if they collect garbage only at 1 GiB, so they do if each CPU has that much memory
# to spare. -toolexec keeps the setting away from the programs under test, and does not affect the build cache.
ifeq ($(shell awk -v cpus=$$(getconf _NPROCESSORS_ONLN) '/^MemTotal/ {print ($$2 > (cpus + 4) * 2^20)}' /proc/meminfo 2>/dev/null),1)
GO_FLAGS += '-toolexec=env GOGC=off GOMEMLIMIT=1GiB'
endif
export CGO_ENABLED ?= 0
export GOFLAGS := $(GO_FLAGS) $(filter-out $(GO_FLAGS),$(GOFLAGS))
LINK_FLAGS := -ldflags "-s -w -X main.version=$(VERSION) -X main.revision=$(REVISION)"
GO_BUILD := go build $(LINK_FLAGS)
COMPILE := hack/make/compile.sh
APT_INSTALL := hack/make/apt-install.sh
# Downloads the dependencies of some modules in the background. The build reports any that are still missing.
prefetch = { for module in $(1); do go -C $$module mod download; done >/dev/null 2>&1 & };

ifeq ($(PROVIDER),current)
KUBECTL ?= kubectl
else
# Your shell's KUBECONFIG is ignored without PROVIDER=current, so no target reaches a real cluster by accident.
export KUBECONFIG := $(QUORATE_KUBE_DIR)/kubeconfig
KUBECTL := bin/kube kubectl
endif

##@ General

.PHONY: help
help: ## Show this help; WHAT=all also describes the variants, and the rarely used targets and variables
	@awk -v all=$(filter all,$(WHAT)) 'BEGIN {FS = ":.*#[#-] "; printf "Usage: make TARGET [VARIABLE=VALUE]\n"} \
		!listing && /^(test|e2e|chaos|bench)-[a-z]+:.*#- / {split($$1, name, "-"); variants[name[1]] = variants[name[1]] "|" name[2]} \
		!listing {next} \
		/^##@/ {printf "\n%s\n", substr($$0, 5)} \
		/^[a-z0-9-]+:.*## / || all && /^[a-z0-9-]+:.*#- / {printf "  %-18s %s\n", $$1, $$2; \
			if ($$1 in variants) printf "  %-18s WHAT=%s\n", "", substr(variants[$$1], 2)}' \
		$(MAKEFILE_LIST) listing=1 $(MAKEFILE_LIST)
	@awk -v all=$(filter all,$(WHAT)) 'BEGIN {printf "\nVariables%s\n", all ? "" : " (WHAT=all lists the others)"} \
		/^## [A-Z_]+: / || all && /^#- [A-Z_]+: / {printf "  %-18s %s\n", substr($$2, 1, length($$2) - 1), substr($$0, length($$2) + 5)}' $(MAKEFILE_LIST)

# tools.mk comes first: the other files name its tools as prerequisites.
include $(addprefix hack/make/,tools.mk develop.mk test.mk sim.mk chaos.mk bench.mk kube.mk deploy.mk site.mk)
include hack/dist/address.mk hack/dist/dist.mk hack/make/release-check.mk
