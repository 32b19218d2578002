#!/usr/bin/env bash
# Usage: compile.sh NAME [-C DIR] ARGUMENT...
# Runs go build with these arguments, and prints its progress every few seconds.
set -euo pipefail

name=$1
shift
dir=.
if [ "$1" = -C ]; then
	dir=$2
	shift 2
fi

echo "compiling $name"
go -C "$dir" build -v "$@" 2>&1 | {
	modules=0 packages=0 next=5
	SECONDS=0
	while IFS= read -r line; do
		case $line in
		"go: downloading "*) modules=$((modules + 1)) ;;
		*[[:space:]]* | "") printf '%s\n' "$line" >&2 ;;
		*) packages=$((packages + 1)) ;;
		esac
		if [ "$SECONDS" -ge "$next" ]; then
			echo "... compiling $name, for ${SECONDS}s: $modules modules downloaded, $packages packages compiled"
			next=$((SECONDS + 10))
		fi
	done
}
