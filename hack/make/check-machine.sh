#!/usr/bin/env bash
# Usage: check-machine.sh test|kubernetes
# Refuses before anything is downloaded or compiled if this machine cannot run make test, or the local Kubernetes.
# It must work with the bash 3.2 of macOS.
set -euo pipefail
export PATH=$PATH:/usr/sbin:/sbin

has() { command -v "$1" >/dev/null; }

refuse() {
	printf '%s\n' "$@" >&2
	exit 1
}

has go || refuse "Go is not on the PATH. Install it from https://go.dev/dl"
system=$(uname)
case $1 in
test)
	[ "$system" = Linux ] && has apt-get && has dpkg-deb ||
		refuse "make test needs Debian 12 or later, because it runs servers from Debian's packages." \
			"To run the tests that need only Go: make unit"
	;;
kubernetes)
	instead="To use the cluster of your kubeconfig instead, such as kind: make demo PROVIDER=current"
	[ "$system" = Linux ] && [ "$(id -u)" = 0 ] || refuse "The local Kubernetes needs Linux and root." "$instead"
	has apt-get || { has containerd && has runc; } ||
		refuse "The local Kubernetes needs containerd and runc, or apt-get to install them." "$instead"
	! has unshare || unshare --mount --net true 2>/dev/null ||
		refuse "The local Kubernetes creates mount and network namespaces, which an unprivileged container forbids." "$instead"
	;;
*) refuse "Usage: check-machine.sh test|kubernetes" ;;
esac
