#!/usr/bin/env bash
# Usage: apt-install.sh [APT-GET OPTION]... PACKAGE...
# Installs Debian packages. While another process holds one of apt's locks, as unattended upgrades do after a boot, the
# script waits, for ten minutes times TIMEOUT_SCALE in total. DPkg::Lock::Timeout would wait only for dpkg's locks, and
# not for those of the package lists and the downloads.
set -euo pipefail

export DEBIAN_FRONTEND=noninteractive
limit=$(LC_ALL=C awk -v scale="${TIMEOUT_SCALE:-1}" 'BEGIN {printf "%d", 600 * scale}')
deadline=
# With a trap, bash lets a running apt-get finish, so that no package is left half installed.
trap 'exit 143' TERM

# apt_get runs apt-get until it gets the locks, and stores its standard error in the variable errors.
# test/demo/setup.sh shows the lines that contain "apt's lock".
apt_get() {
	local status holder waited=
	while :; do
		status=0
		{ errors=$(LC_ALL=C apt-get -qq -o DPkg::Lock::Timeout=0 "$@" 2>&1 >&3) || status=$?; } 3>&1
		if [ $status = 0 ] || ! holder=$(grep -m 1 '^E: Could not get lock' <<<"$errors"); then
			[ -z "$waited" ] || echo "apt's lock was released" >&2
			return $status
		fi
		if [ "$SECONDS" -ge "${deadline:=$((SECONDS + limit))}" ]; then
			echo "gave up on apt's lock after $limit s: ${holder#E: }." \
				"Try again when that process has finished, or raise TIMEOUT_SCALE" >&2
			exit $status
		fi
		[ -n "$waited" ] || echo "waiting up to $((deadline - SECONDS)) s for apt's lock: ${holder#E: }" >&2
		waited=yes
		sleep 1
	done
}

install=(install --yes --no-install-recommends "$@")
# The first attempt fails if the package lists are old or absent.
apt_get "${install[@]}" || { apt_get update && apt_get "${install[@]}"; } || {
	echo "$errors" >&2
	exit 1
}
