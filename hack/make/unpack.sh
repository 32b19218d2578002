#!/usr/bin/env bash
# Usage: [SUITE=bookworm] unpack.sh DIR PACKAGE...
# Unpacks Debian packages into DIR. Nothing is installed and no service is started, so it needs neither root nor
# any of the machine's apt locks.
# SUITE takes them from another Debian release on this machine's mirror.
set -euo pipefail

dir=$1
shift
echo "downloading $* with apt${SUITE:+ from Debian $SUITE}"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$dir" "$work/lists/partial" "$work/empty"
cd "$work"

# This machine's package lists may be old or absent, so private ones are the fallback.
apt=(apt-get -qq -o "APT::Sandbox::User=$(id -un)")
private=("${apt[@]}" -o "Dir::State::Lists=$work/lists" -o "Dir::Cache=$work" -o Acquire::Languages=none)

if [ -n "${SUITE:-}" ]; then
	# shellcheck disable=SC2016 # apt expands these fields
	mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' 'Component: main' |
		awk '/\/debian(\.list)?\/?$/ && !found++')
	echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $SUITE main" >sources.list
	private+=(-o "Dir::Etc::SourceList=$work/sources.list" -o "Dir::Etc::SourceParts=$work/empty")
fi
if [ -n "${SUITE:-}" ] || ! "${apt[@]}" download "$@" 2>/dev/null; then
	# One unreachable repository fails the update, but matters only if the download needs it.
	"${private[@]}" update || true
	"${private[@]}" download "$@"
fi
for package in ./*.deb; do
	dpkg-deb --extract "$package" "$dir"
done
