#!/bin/bash
# Usage: sudo-shell.sh ARGUMENT...
# The shell of make under sudo. It runs bash with these arguments, so that the command finds Go, and what it writes to
# the checkout belongs to the user. Otherwise the next make without sudo could not write to bin/.
# It must work with the bash 3.2 of macOS.

# sudo replaces the PATH. These are the default locations of Go and micromamba.
home=$(getent passwd "$SUDO_UID" 2>/dev/null | cut -d: -f6)
for dir in /usr/local/go/bin ${home:+"$home/.local/bin"}; do
	[[ :$PATH: == *:$dir:* ]] || PATH=$PATH:$dir
done

# Git rewrites its index when it checks the checkout for changes, which every build does for the version.
return_files() {
	find bin dist .git/index -xdev -user 0 -exec chown -h "$SUDO_UID:$SUDO_GID" {} + 2>/dev/null
}

# After sudo -i, the checkout may be root's own.
if [ "$EUID" = 0 ] && [ -n "$(find . -maxdepth 0 -user "$SUDO_UID")" ]; then
	trap return_files EXIT
	# With a trap, Ctrl-C waits for the command, which may still write its log.
	trap 'exit 130' INT
fi
/bin/bash "$@"
