#!/usr/bin/env bash
# Prints the production sample as one file, which pipelines apply by its released path.
set -euo pipefail

cat <<'END'
# Generated from config/samples/production/ by make generate. Start from that directory instead.
# Change the lines marked EDIT, apply it, and create the two Secrets that the comment on the EtcdArchive names.
#
# kubectl delete -f or replace --force -f on this file deletes the EtcdUser and the shared PriorityClass.
# deletionProtection keeps the rest.
END
separator=
for file in config/samples/production/*.yaml; do
	printf '%b' "$separator"
	# The comments at the top of the first two files are about those files.
	if [[ $file == */3-* ]]; then cat "$file"; else sed -n '/^apiVersion:/,$p' "$file"; fi
	separator='---\n'
done
