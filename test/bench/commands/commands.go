package main

// command is a row of the table. Its scripts are for bash, and can use what prelude and world.shell define.
type command struct {
	name, alternative string
	inputs            []string
	prepare           string // runs before each timed script
	plugin, other     script
	noise             float64 // what chance can add, in seconds
	runs              int     // replaces mostRuns
}

// script is timed. Its check is not, and finds the script's output in the file out.
type script struct{ run, check string }

const (
	// prelude defines quorate as this side's plugin, and forward, after which etcdctl reaches a member.
	prelude = `set -e -o pipefail
quorate() { "./quorate-$SIDE" "$@"; }
inside() { kubectl exec "$1" -c etcd -- etcdctl "${@:2}"; }
forward() {
  exec 3< <(kubectl port-forward demo-0 :2379); read -r _ _ address _ <&3
  export ETCDCTL_ENDPOINTS=https://$address ETCDCTL_CACERT=ca.crt ETCDCTL_CERT=tls.crt ETCDCTL_KEY=tls.key
}
`
	deleteKey = `inside demo-0 put $KEY precious
inside demo-0 del $KEY -w fields | awk '/"Revision"/ {print $3}' >mistake`

	hasMembers  = `for i in 0 1 2; do grep demo-$i out; done`
	hasKey      = `grep -x $KEY out`
	hasValue    = `inside demo-0 get $KEY | grep -x precious`
	hasRevision = `etcdutl snapshot status demo.db -w fields | grep -x "\"Revision\" : $REVISION"`
	hasAllKeys  = `for i in 0 1 2; do
  inside $SIDE-$i get /data/ --prefix --count-only -w fields | grep -x "\"Count\" : $KEYS"; done`

	// shortNoise allows for a few round trips, and dataNoise for a disk that stalls. Each of two joining members may
	// meet etcd's timeout of 7 s.
	shortNoise, dataNoise, restoreNoise = 0.3, 2, 15
)

// commands are in the order in which they run. backup checks the input's revision, and leaves the file for restore.
func commands() []command {
	const logs = "kubectl logs -l quorate.dev/cluster=demo --prefix"
	small, all := []string{"small"}, []string{"small", "large", "keys"}
	return []command{{
		name: "status", alternative: "kubectl get etcdcluster,pods", inputs: small, noise: shortNoise,
		plugin: script{"quorate status demo", hasMembers},
		other:  script{"kubectl get etcdcluster,pods", hasMembers},
	}, {
		name: "ctl", alternative: "kubectl exec etcdctl get", inputs: small, noise: shortNoise,
		plugin: script{"quorate ctl demo -- get $KEY", hasKey},
		other:  script{"inside demo-0 get $KEY", hasKey},
	}, {
		name: "logs", alternative: "kubectl logs -l", inputs: small, noise: shortNoise,
		plugin: script{"quorate logs demo", hasMembers},
		other:  script{logs + " --tail=100", hasMembers},
	}, {
		name: "report", alternative: "kubectl get -o yaml, and logs -l", inputs: small, noise: shortNoise,
		prepare: "rm -f report.tgz",
		plugin: script{"quorate report demo --to report.tgz",
			"tar -tzf report.tgz | grep logs/demo-2/etcd.log; ! grep missing: out"},
		other: script{"kubectl get etcdcluster,pods,pvc,svc,cm,pdb,events,nodes -o yaml; " + logs + " --tail=50000",
			"grep 'kind: EtcdCluster' out; grep pod/demo-2/etcd out"},
	}, {
		name: "top", alternative: "etcdctl get --keys-only | uniq -c", inputs: []string{"small", "keys"}, noise: dataNoise,
		plugin: script{"quorate top demo", `grep -E "^all +$KEYS " out; grep ^/data/tenant- out`},
		other: script{"forward; etcdctl --command-timeout=5m get / --prefix --keys-only | grep . | cut -d/ -f2,3 | uniq -c",
			`awk '/ data.tenant-/ {n += $1} END {print n}' out | grep -x $KEYS`},
	}, {
		name: "backup", alternative: "etcdctl snapshot save", inputs: all, noise: dataNoise,
		prepare: "rm -f demo.db",
		plugin:  script{"quorate backup demo --to demo.db", hasRevision},
		other:   script{"forward; etcdctl snapshot save demo.db", hasRevision},
	}, {
		name: "history", alternative: "etcdctl watch --rev", inputs: all, noise: dataNoise,
		prepare: deleteKey,
		plugin:  script{"quorate history demo /data/", `grep -E "^2 +created" out; grep -E "^$(<mistake) +deleted $KEY" out`},
		other:   script{"forward; grep -x -m1 -A1 DELETE <(etcdctl watch /data/ --prefix --rev=1)", hasKey},
	}, {
		name: "undo of one key", alternative: "etcdctl get --rev | etcdctl put", inputs: all, noise: dataNoise,
		prepare: deleteKey,
		plugin:  script{"quorate undo demo /data/ --revert $(<mistake) --yes", hasValue},
		other:   script{"forward; etcdctl get $KEY --rev=$(($(<mistake)-1)) | tail -n1 | etcdctl put $KEY", hasValue},
	}, {
		name: "restore --file", alternative: "three Pods with etcdutl", inputs: all, noise: restoreNoise, runs: 1,
		prepare: "kubectl delete --ignore-not-found --cascade=foreground etcdcluster/before pod/other-{0,1,2}",
		plugin:  script{"quorate restore $SIDE --file demo.db", hasAllKeys},
		other: script{"kubectl create -f other.yaml; kubectl wait -f other.yaml --for=condition=Ready --timeout=5m",
			hasAllKeys},
	}}
}

// writeOtherPods writes the alternative to a restore. Its peers use the addresses of Services, so that no DNS cache
// delays them.
const writeOtherPods = `image=$(kubectl get pod demo-0 -o jsonpath='{.spec.containers[0].image}')
for i in 0 1 2; do
  peer[i]=http://$(kubectl create -o jsonpath='{.spec.clusterIP}' -f - <<<"---
{apiVersion: v1, kind: Service, metadata: {name: other-$i},
  spec: {publishNotReadyAddresses: true, selector: {member: other-$i}, ports: [{port: 2380}]}}"):2380
done
container="image: '$image', volumeMounts: [{name: data, mountPath: /data}, {name: tls, mountPath: /tls}]"
for i in 0 1 2; do
  member="--name=m$i, --data-dir=/data/etcd, '--initial-advertise-peer-urls=${peer[i]}',
    '--initial-cluster=m0=${peer[0]},m1=${peer[1]},m2=${peer[2]}'"
  echo "---
{apiVersion: v1, kind: Pod, metadata: {name: other-$i, labels: {app: other, member: other-$i}}, spec: {
  volumes: [{name: tls, secret: {secretName: demo-client-tls}}, {name: data, ephemeral: {volumeClaimTemplate:
    {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: $SIZE}}}}}}],
  initContainers: [
    {name: download, $container, command: [etcdctl, '--endpoints=https://demo-client.$NAMESPACE.svc:2379',
      --cacert=/tls/ca.crt, --cert=/tls/tls.crt, --key=/tls/tls.key, snapshot, save, /data/demo.db]},
    {name: restore, $container, command: [etcdutl, snapshot, restore, /data/demo.db, $member]}],
  containers: [{name: etcd, $container, readinessProbe: {httpGet: {path: /readyz, port: 2379}, periodSeconds: 1},
    command: [etcd, $member, '--listen-peer-urls=http://0.0.0.0:2380', '--listen-client-urls=http://0.0.0.0:2379',
      '--advertise-client-urls=http://other-$i:2379']}]}}"
done >other.yaml`
