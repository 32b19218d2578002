#!/bin/sh
# Runs a test binary for go test -exec. The simulation only computes, so it yields to the tests that wait for servers.
case $1 in
*/sim.test) exec nice "$@" ;;
esac
exec "$@"
