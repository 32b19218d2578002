#!/usr/bin/env bash
# Usage: check-machine.sh test|kubernetes
# Refuses before anything is downloaded or compiled if this machine cannot run make test, or the local Kubernetes.
# It changes nothing, and must work with the bash 3.2 of macOS.
set -euo pipefail
export PATH=$PATH:/usr/sbin:/sbin

instead="To use the cluster of your kubeconfig instead, such as kind: make demo PROVIDER=current"

has() { command -v "$1" >/dev/null; }

refuse() {
	printf '%s\n' "$@" >&2
	exit 1
}

check_go() {
	local remedy=("Install it from https://go.dev/dl")
	# shellcheck disable=SC2016 # the user's shell expands it
	[ -z "${SUDO_UID:-}" ] || remedy+=('If you have it, keep sudo from replacing your PATH: sudo env "PATH=$PATH" make demo')
	has go || refuse "Go is not on the PATH." "${remedy[@]}"
	# Since 1.21, Go downloads the version that a module needs. Debian 12 packages 1.19.
	case $(go env GOVERSION) in
	go1.1[0-9] | go1.1[0-9].* | go1.20 | go1.20.*) refuse "The Go in $(command -v go) is too old." "${remedy[@]}" ;;
	esac
}

# On cgroup v2, only the machine's root cgroup can both have processes and delegate controllers. The root of a container
# is an ordinary cgroup, which has the file cgroup.type. The remedy is that of moby's hack/dind.
check_cgroup() {
	local root=${QUORATE_TEST_CGROUP:-/sys/fs/cgroup}
	[ -e "$root/cgroup.type" ] && [ -n "$(cat "$root/cgroup.procs")" ] || return 0
	refuse "This container's root cgroup has processes, so cgroup v2 gives the nodes no CPU and memory controllers." \
		"Move the processes to a child cgroup, as root:" \
		"   mkdir -p $root/init && xargs -rn1 <$root/cgroup.procs >$root/init/cgroup.procs" "$instead"
}

# containerd mounts overlays below the state directory, and overlayfs cannot be the upper layer of another overlay.
check_state_directory() {
	local state=${QUORATE_KUBE_DIR:-/var/lib/quorate-kube}
	local existing=$state
	until [ -e "$existing" ]; do existing=$(dirname "$existing"); done
	[ "$(stat -f -c %T "$existing")" = overlayfs ] || return 0
	refuse "The state directory $state is on overlayfs, where containerd cannot start containers." \
		"Give this container a volume, as with docker run --volume /data, and choose a directory on it:" \
		"   make demo QUORATE_KUBE_DIR=/data/quorate-kube" "$instead"
}

# The next three print a command that opens their firewall, if it drops input and has no rule for the nodes' link.
# The host's end of that link is quorate0, or has another suffix with another state directory.
open_firewalld() {
	[ "$(firewall-cmd --get-default-zone)" = trusted ] ||
		[[ $(firewall-cmd --zone=trusted --list-interfaces) == *quorate* ]] ||
		echo "firewall-cmd --zone=trusted --add-interface=quorate+"
}

open_iptables() {
	local iptables=ip${1}tables rules
	rules=$("$iptables" -S 2>/dev/null) || return 0
	if [[ $rules != *"-i quorate"* ]] && grep -qE '^-P INPUT DROP|^-A INPUT -j (DROP|REJECT)' <<<"$rules"; then
		echo "$iptables -I INPUT -i quorate+ -j ACCEPT"
	fi
}

# A packet has to pass every table of its family.
open_nftables() {
	{ nft list ruleset 2>/dev/null || true; } | awk -v family="ip$1" '
		$1 == "table" {table = $2 " " $3; applies = $2 == "inet" || $2 == family}
		$1 == "chain" {chain = $2; input = 0}
		/hook input/ {input = applies}
		input && /policy drop|^[ \t]*(counter packets [0-9]+ bytes [0-9]+ )?(drop|reject)/ {drops[table " " chain] = table}
		/iifname.*"quorate/ {open[table] = 1}
		END {for (c in drops) if (!open[drops[c]]) print "nft insert rule " c " iifname \047\"quorate*\"\047 accept"}'
}

# The API server listens on the host, so the kubelets and Pods reach it through the host's input rules.
check_firewall() {
	local commands six=
	[ "${CHECK_FIREWALL:-}" != no ] || return 0
	[ "${IP_FAMILY:-}" != ipv6 ] || six=6
	if firewall-cmd --state >/dev/null 2>&1; then
		commands=$(open_firewalld)
	else
		commands=$(open_iptables "$six")
		[ -n "$commands" ] || commands=$(open_nftables "$six")
	fi
	[ -z "$commands" ] ||
		refuse "This machine's firewall drops incoming packets, so the nodes could not reach the API server." \
			"Accept packets from the nodes' virtual link, until the firewall is reloaded:" \
			"$(sed 's/^/   sudo /' <<<"$commands")" \
			"If another rule already accepts them, add CHECK_FIREWALL=no to the make command."
}

check_go
system=$(uname)
case $1 in
test)
	[ "$system" = Linux ] && has apt-get && has dpkg-deb ||
		refuse "make test needs Debian 12 or later, because it runs servers from Debian's packages." \
			"To run the tests that need only Go: make unit"
	;;
kubernetes)
	[ "$system" = Linux ] || refuse "The local Kubernetes needs Linux." "$instead"
	[ "$(id -u)" = 0 ] || refuse "The local Kubernetes needs Linux and root: sudo make demo" "$instead"
	has apt-get || { has containerd && has runc; } ||
		refuse "The local Kubernetes needs containerd and runc, or apt-get to install them." "$instead"
	! has unshare || unshare --mount --net true 2>/dev/null ||
		refuse "The local Kubernetes creates mount and network namespaces, which an unprivileged container forbids." "$instead"
	check_cgroup
	check_state_directory
	check_firewall
	;;
*) refuse "Usage: check-machine.sh test|kubernetes" ;;
esac
