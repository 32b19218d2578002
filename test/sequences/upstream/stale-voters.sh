#!/usr/bin/env bash
# Shows that etcd forgets a membership change. It needs etcd and etcdctl on the PATH, and the loopback ports
# 23791, 23792, 23801 and 23802. It exits with 1 if etcd has the bug, 0 if not, and 2 if the setup fails.
set -u
dir=$(mktemp -d)
trap 'kill -9 $(jobs -p) 2>/dev/null; wait 2>/dev/null; rm -rf "$dir"' EXIT
client=http://127.0.0.1:2379 peer=http://127.0.0.1:2380

start() {
	etcd --name "m$1" --data-dir "$dir/$1" --listen-client-urls "$client$1" --advertise-client-urls "$client$1" \
		--listen-peer-urls "$peer$1" --initial-advertise-peer-urls "$peer$1" "${@:2}" 2>"$dir/$1.log" &
	pid[$1]=$!
}
stop() { kill "${pid[$1]}" && wait "${pid[$1]}" 2>/dev/null; }
ctl() { etcdctl --endpoints "${client}1" "$@"; }
large() { head -c 600000 /dev/zero | tr '\0' x | ctl put large; }
retry() {
	for _ in {1..30}; do "$@" >/dev/null 2>&1 && return; sleep 1; done
	echo "The setup failed: $*"
	exit 2
}

etcd --version | head -1
echo "1. Write more than 1 MiB to m1, and add m2."
start 1
for i in {1..10}; do retry ctl put "key$i" value; done
for _ in {1..3}; do retry large; done
retry ctl member add m2 --peer-urls "${peer}2"
start 2 --initial-cluster "m1=${peer}1,m2=${peer}2" --initial-cluster-state existing
retry ctl put joined yes

echo "2. Restart m1 with a lower --snapshot-count, so that it saves a snapshot while it replays its log."
stop 1
start 1 --snapshot-count 14
retry ctl put restarted yes

echo "3. Stop both, and start only m1. It should have no quorum."
stop 2
stop 1
start 1 --snapshot-count 14
retry grep -q 'serving peer traffic' "$dir/1.log"
if ctl --dial-timeout 15s --command-timeout 15s put alone yes >/dev/null 2>&1; then
	ctl member list
	grep -o 'switched to configuration[^"]*' "$dir/1.log" | tail -1
	echo "BUG: one of two voters acknowledged a write while the other was stopped."
	exit 1
fi
echo "OK: the write was not acknowledged."
