// Command cluster-api reads the Secrets of an external etcd with Cluster API's own code, and writes the files that the
// first machine of a control plane would get. The end-to-end tests start a kube-apiserver with them.
package main

import (
	"context"
	"log"
	"os"

	bootstrapv1 "sigs.k8s.io/cluster-api/api/bootstrap/kubeadm/v1beta2"
	"sigs.k8s.io/cluster-api/util/secret"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/config"
)

func main() {
	if len(os.Args) != 4 {
		log.Fatal("usage: cluster-api NAMESPACE CLUSTER DIRECTORY")
	}
	if err := writeFiles(client.ObjectKey{Namespace: os.Args[1], Name: os.Args[2]}, os.Args[3]); err != nil {
		log.Fatal(err)
	}
}

func writeFiles(cluster client.ObjectKey, dir string) error {
	kubernetes, err := client.New(config.GetConfigOrDie(), client.Options{})
	if err != nil {
		return err
	}
	certificates := secret.NewCertificatesForInitialControlPlane(&bootstrapv1.ClusterConfiguration{
		Etcd: bootstrapv1.Etcd{External: bootstrapv1.ExternalEtcd{
			CAFile: dir + "/ca.crt", CertFile: dir + "/client.crt", KeyFile: dir + "/client.key",
		}},
	})
	if err := certificates.Lookup(context.Background(), kubernetes, cluster); err != nil {
		return err
	}
	for _, purpose := range []secret.Purpose{secret.EtcdCA, secret.APIServerEtcdClient} {
		for _, file := range certificates.GetByPurpose(purpose).AsFiles() {
			if err := os.WriteFile(file.Path, []byte(file.Content), 0o600); err != nil {
				return err
			}
		}
	}
	return nil
}
