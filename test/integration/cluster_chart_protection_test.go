package integration

import (
	"path/filepath"
	"testing"
)

func TestClusterChart_UpgradesKeepTheData(t *testing.T) {
	sh := newTerminal(t)
	const helm = `"$QUORATE_HELM" `
	upgrade := helm + "upgrade --install shop " + clusterChart + " -f " + writeFile(t, filepath.Join(t.TempDir(), "values.yaml"), `
fullnameOverride: demo
archives: {a: {spec: {destination: {volume: {claimName: a}}}}}
users: {app: {spec: {allRights: true}}}`)
	objectsAre := func(want string) {
		t.Helper()
		got := sh.run("kubectl get etcdclusters.quorate.dev,etcdarchives,etcdusers -o 'jsonpath={.items[*].metadata.name}'")
		if got != want {
			t.Fatalf("the objects are %q, want %q", got, want)
		}
	}
	sh.run(upgrade)
	const rename, advice = " --set fullnameOverride=renamed", "set fullnameOverride to demo in"
	sh.fails(upgrade+rename, advice)
	sh.fails(upgrade+" --set fullnameOverride=,nameOverride=alias", advice)
	sh.fails(upgrade+rename+" --set cluster.spec.restore.from.archiveName=renamed-a", advice)
	sh.run(upgrade + " --set nameOverride=alias") // as the advice says
	objectsAre("demo demo-a demo-app")

	sh.run(helm + "install second " + clusterChart + " && " + helm + "upgrade second " + clusterChart)
	sh.run(helm + "upgrade second " + clusterChart + rename + ",previous.ignore=true")
	objectsAre("demo renamed demo-a demo-app")
	sh.run(helm + "uninstall second")

	upgrade += " --set cluster.spec.deletionProtection=true"
	sh.run(upgrade)
	sh.patch("default", "status: {onlyArchive: demo-a}", "--subresource=status")
	sh.await(true, "etcdarchive demo-a")
	upgrade += " --set archives.a.enabled=false"
	sh.fails(upgrade, "retired-archive=demo-a")
	objectsAre("demo demo-a demo-app")
	sh.refusedUntilAdviceIsFollowed("etcdarchive demo-a")
	sh.run(upgrade)
	objectsAre("demo demo-app")
}

func TestClusterChart_RollbackKeepsAProtectedCluster(t *testing.T) {
	sh := newTerminal(t)
	parent := t.TempDir()
	writeFile(t, filepath.Join(parent, "Chart.yaml"), `{apiVersion: v2, name: shop, version: 1.0.0,
  dependencies: [{name: etcd-cluster, version: ">=0.0.0-0", alias: etcd, condition: etcd.enabled}]}`)
	writeFile(t, filepath.Join(parent, "values.yaml"), `etcd: {fullnameOverride: demo, cluster: {spec: {deletionProtection: true}},
  archives: {a: {spec: {destination: {volume: {claimName: a}}}}}}`)
	const helm = `"$QUORATE_HELM" `
	sh.run("mkdir " + parent + "/charts && cp -RL " + clusterChart + " " + parent + "/charts")
	sh.run(helm + "install shop " + parent + " --set etcd.enabled=false")
	upgrade := helm + "upgrade shop " + parent + " --set etcd.enabled=true"
	sh.run(upgrade)
	sh.patch("default", "status: {onlyArchive: demo-a}", "--subresource=status")
	sh.await(true, "etcdarchive demo-a")
	sh.fails(helm+"rollback shop 1", "was not deleted")
	sh.run("kubectl get etcdclusters.quorate.dev/demo etcdarchive/demo-a")
	sh.run(upgrade)
}

func TestChart_UninstallDeletesCRDsOnlyIfAsked(t *testing.T) {
	sh := newTerminal(t)
	const helm = `"$QUORATE_HELM" `
	upgrade := helm + "upgrade --install quorate " + packaged(t)
	sh.run("kubectl annotate -f config/crd/bases helm.sh/resource-policy- && kubectl delete -k config/crd")
	sh.run(upgrade + " && " + helm + "uninstall quorate")
	sh.await(true, "-f config/crd/bases")
	sh.run(upgrade + " && " + upgrade + " --set crds.keep=false && " + helm + "uninstall quorate --wait")
	if left := sh.run("kubectl get crd,validatingadmissionpolicies -o name"); left != "" {
		t.Errorf("these are left:\n%s", left)
	}
}
