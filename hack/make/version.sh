#!/bin/sh
# Prints the checkout's version. It differs for each commit, and is a semantic version, which Helm requires:
# v0.2.0 at a tag, v0.2.0-3-g917bba2 after one, and v0.0.0-20261228231651-g917bba2c0f1e before the first.
git describe --tags --match 'v[0-9]*' --dirty 2>/dev/null && exit
time=$(TZ=UTC0 git log -1 --no-show-signature --format=%cd --date=format-local:%Y%m%d%H%M%S 2>/dev/null) || { echo dev; exit; }
echo "v0.0.0-$time-g$(git describe --always --exclude '*' --abbrev=12 --dirty)"
