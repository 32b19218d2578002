#!/usr/bin/env bash
# Builds and installs what the demo needs, behind one progress line. Run it with `make demo` or `make demo-setup`.
# It must work with the bash 3.2 of macOS.
set -euo pipefail

log=$PWD/bin/demo.log
# The Makefile's default for IMG. No registry has it.
local_image=quorate.dev/quorate:dev
# Marks an operator that the demo may replace.
mark=quorate.dev/installed-by
# What to do for the operator: load (build and load its image), pull (the nodes pull IMG) or keep.
operator=load

refuse() {
	printf '%s\n' "$@" >&2
	exit 1
}

check_local() {
	hack/make/check-machine.sh kubernetes
	echo "Setting up a local Kubernetes with Quorate. The first run installs Debian packages and compiles for minutes."
}

ask() { kubectl --request-timeout="$REQUEST_TIMEOUT" "$@"; }

# check_current finds out whether the demo can run before anything is compiled or changed.
check_current() {
	command -v kubectl >/dev/null || refuse "PROVIDER=current needs kubectl on the PATH."
	local context classes operators
	context=$(kubectl config current-context 2>/dev/null) ||
		refuse "Your kubeconfig has no current context. Set KUBECONFIG, or create a cluster: kind create cluster"
	classes=$(ask get storageclasses 2>&1) || refuse "${classes##*$'\n'}" \
		"Cannot read from the cluster of context $context. If it is only slow, raise TIMEOUT_SCALE."
	[[ $classes == *"(default)"* ]] || refuse "The demo needs a default StorageClass, and context $context has none."
	operators=$(ask get deployments --all-namespaces \
		--selector app.kubernetes.io/name=quorate,app.kubernetes.io/component=controller-manager \
		--output "jsonpath={range .items[*]}{.metadata.namespace}={.metadata.annotations.${mark//./\\.}}{end}")
	if [ -n "$operators" ] && [ "$operators" != quorate-system=demo ]; then
		operator=keep
		echo "Context $context already has Quorate, in the namespace ${operators%%=*}. The demo uses it as it is,"
		echo "and creates only the namespace quorate-demo."
		return
	fi
	choose_image "$context"
	echo "Installing into context $context: Quorate's CRDs, RBAC roles and admission policy, the operator"
	echo "($IMG) in the namespace quorate-system, and etcd in the namespace quorate-demo."
}

choose_image() {
	if [ "$IMG" != "$local_image" ] && [[ $1 != kind-* ]]; then
		operator=pull
	elif [[ $1 != kind-* ]]; then
		refuse "Context $1 is not a kind cluster, so the demo cannot load the operator's image onto its nodes." \
			"Push the image to a registry that they can pull from, and name it:" \
			"   make publish VERSION=v0.1.0 REGISTRY=registry.example/team" \
			"   make demo PROVIDER=current IMG=registry.example/team/quorate:v0.1.0"
	elif ! command -v kind >/dev/null; then
		refuse "The demo loads the operator's image into context $1 with kind, which is not on the PATH."
	fi
}

phase() { echo "== $1"; }

# progress shows the current phase: in place on a terminal, and otherwise twice a minute.
progress() {
	local now
	while sleep 1; do
		now=$(sed -n 's/^== //p' "$log" | tail -n 1)
		if [[ $(tail -n 1 "$log") == *"waiting for another"* ]]; then now="waiting for another bin/kube command"; fi
		if [[ $(grep "apt's lock" "$log" | tail -n 1) == *waiting* ]]; then
			now="$now; waiting for another process to release apt's lock"
		fi
		if [ -t 1 ]; then
			printf '\r\033[K%d:%02d %s' $((SECONDS / 60)) $((SECONDS % 60)) "$now"
		elif [ "$SECONDS" -ge "${next:=30}" ]; then
			printf '%d:%02d %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$now"
			next=$((next + 30))
		fi
	done
}

finish() {
	local status=$?
	# shellcheck disable=SC2046 # a list of process IDs
	{ kill $(jobs -p) && wait; } 2>/dev/null || true
	rm -rf bin/demo.tmp
	exec >&3 2>&4
	if [ -t 1 ]; then printf '\r\033[K'; fi
	case $status in
	0) echo "Set up in $SECONDS s. The log is in bin/demo.log." ;;
	130) echo "Interrupted. Run make demo again to continue." >&2 ;;
	*) printf '%s\n' "The setup failed. The end of $log:" "$(tail -n 20 "$log" | sed 's/^/   /')" >&2 ;;
	esac
}

# compile_when_idle compiles the operator's packages with the CPU time that the other builds leave unused while they
# download, link, or wait for one large package. Nothing waits for it: Go's build cache keeps what it has finished.
compile_when_idle() {
	go mod download
	mkdir -p bin/demo.tmp
	GOTMPDIR=$PWD/bin/demo.tmp exec nice -n 19 go list -export ./cmd/quorate-archive .
}

run() { make --no-print-directory "$@"; }

set_up_local() {
	compile_when_idle >/dev/null 2>&1 &
	local idle=$!
	phase "compiling the tools (1 of 4)"
	run bin/kube
	phase "getting Kubernetes, etcd and CoreDNS (2 of 4)"
	bin/kube build --quick --etcd=default --kubernetes="$KUBERNETES"
	{ kill $idle && wait $idle; } 2>/dev/null || true
	phase "compiling the operator (3 of 4)"
	run -o bin/kube bin/quorate.tar
	phase "starting Kubernetes and the operator (4 of 4)"
	run demo-programs &
	local programs=$!
	run -o bin/kube kube-up ETCD=default QUICK=yes
	run -o bin/kube -o bin/quorate.tar deploy WAIT=no
	wait $programs
}

set_up_current() {
	phase "compiling the kubectl plugin and the demo"
	run demo-programs
	if [ $operator = load ]; then
		phase "compiling the operator and loading its image"
		run load
	fi
	if [ $operator != keep ]; then
		phase "installing the operator"
		run deploy WAIT=no
		ask --namespace quorate-system annotate --overwrite deployment quorate-controller-manager $mark=demo
		touch bin/demo.installed
	fi
}

case ${PROVIDER:=local} in
local | current) ;;
*) refuse "PROVIDER is \"$PROVIDER\": set it to current, or leave it out for the local Kubernetes." ;;
esac
"check_$PROVIDER"
mkdir -p bin
rm -f bin/demo.installed
: >"$log"
progress &
exec 3>&1 4>&2 >>"$log" 2>&1
trap finish EXIT
trap 'exit 130' INT TERM
"set_up_$PROVIDER"
