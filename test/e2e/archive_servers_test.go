//go:build e2e

package e2e

import (
	"os"
	"path/filepath"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/store/storetest"
)

// storePort is the port of every object storage server.
const storePort = "7070"

// storeServer is a program that serves the directories below /data as buckets.
type storeServer struct {
	name string
	// variable names the program in the environment.
	variable string
	args     []string
	env      []corev1.EnvVar
	// credentials are the data of the clients' Secret, which is named after the server.
	credentials map[string]string
	destination func(endpoint *string, credentials *v1alpha1.SecretName) v1alpha1.ArchiveDestination
}

func s3Server() storeServer {
	return storeServer{
		name: "s3", variable: "QUORATE_S3_SERVER", args: []string{"--port", ":" + storePort, "posix", "/data"},
		env:         []corev1.EnvVar{{Name: "ROOT_ACCESS_KEY", Value: "test"}, {Name: "ROOT_SECRET_KEY", Value: "testsecret"}},
		credentials: map[string]string{"AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "testsecret"},
		destination: func(endpoint *string, credentials *v1alpha1.SecretName) v1alpha1.ArchiveDestination {
			return v1alpha1.ArchiveDestination{S3: &v1alpha1.S3Destination{
				Bucket: "backups", Region: new("us-east-1"), Endpoint: endpoint, CredentialsSecret: credentials,
			}}
		},
	}
}

func googleServer(t *testing.T) storeServer {
	t.Helper()
	return storeServer{
		name: "gcs", variable: "QUORATE_GCS_SERVER",
		args: []string{
			"-backend=filesystem", "-filesystem-root=/data", "-scheme=http", "-port=" + storePort, "-log-level=error",
			"-external-url=http://$(ADDRESS)", "-public-host=$(ADDRESS)",
		},
		credentials: map[string]string{"GOOGLE_APPLICATION_CREDENTIALS": string(storetest.GoogleKey(t))},
		destination: func(endpoint *string, credentials *v1alpha1.SecretName) v1alpha1.ArchiveDestination {
			return v1alpha1.ArchiveDestination{GCS: &v1alpha1.GCSDestination{
				Bucket: "backups", Endpoint: endpoint, CredentialsSecret: credentials,
			}}
		},
	}
}

// loadedServers has the images that the nodes already have.
var loadedServers sync.Map

func (w *world) loadServer(ref, program string) {
	w.t.Helper()
	if _, loaded := loadedServers.Load(ref); loaded {
		return
	}
	tarball := filepath.Join(w.t.TempDir(), "server.tar")
	_, err := w.Run(w.ctx, w.Tool("pack", "--ref", ref, "--out", tarball, "--entrypoint", "/server",
		"--file", program+"=/server")...)
	w.must(err)
	_, err = w.Run(w.ctx, w.Tool("load", tarball)...)
	w.must(err)
	loadedServers.Store(ref, true)
}

// serve runs a server in a Pod, and returns one of its buckets.
func (w *world) serve(s storeServer) v1alpha1.ArchiveDestination {
	w.t.Helper()
	ref := "quorate.dev/" + s.name + ":test"
	program := os.Getenv(s.variable)
	if program == "" {
		w.t.Fatalf("%s names no server: run make e2e-full", s.variable)
	}
	w.loadServer(ref, program)
	address := s.name + "." + w.namespace + ".svc:" + storePort
	labels := map[string]string{"app": s.name}
	w.must(w.Client.Create(w.ctx, &corev1.Service{
		Namespace: w.namespace, Name: s.name,
		Spec: corev1.ServiceSpec{Selector: labels, Ports: []corev1.ServicePort{{Port: 7070}}},
	}))
	w.must(w.Client.Create(w.ctx, &corev1.Pod{
		Namespace: w.namespace, Name: s.name, Labels: labels,
		Spec: corev1.PodSpec{
			SecurityContext: &corev1.PodSecurityContext{
				RunAsNonRoot: new(true), RunAsUser: new(int64(65532)), FSGroup: new(int64(65532)),
				SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
			},
			Volumes: []corev1.Volume{{Name: "data", EmptyDir: &corev1.EmptyDirVolumeSource{}}},
			Containers: []corev1.Container{{
				Name: "server", Image: ref, Args: s.args, Env: append(s.env, corev1.EnvVar{Name: "ADDRESS", Value: address}),
				// Each subdirectory of the served directory is a bucket.
				VolumeMounts: []corev1.VolumeMount{
					{Name: "data", MountPath: "/data"}, {Name: "data", MountPath: "/data/backups", SubPath: "backups"},
				},
				SecurityContext: &corev1.SecurityContext{
					AllowPrivilegeEscalation: new(false), Capabilities: &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
				},
			}},
		},
	}))
	return s.destination(new("http://"+address), &v1alpha1.SecretName{Name: s.name})
}
