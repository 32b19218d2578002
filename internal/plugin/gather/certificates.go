package gather

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// believed is for how long the date of a certificate is not asked for again.
const believed = 10 * time.Minute

// endOfCertificate is when a member's certificate expires, and when it was looked at.
type endOfCertificate struct {
	ends, seen time.Time
	err        error
	// late means that the member did not accept the connection in time.
	late bool
}

// Credentials are a client's TLS files, as in the Secret NAME-client-tls.
type Credentials struct {
	CA, Certificate, Key []byte
	// User and Password are the credentials of an EtcdUser that has a password.
	User, Password string
}

// Credentials reads the cluster's client Secret.
func (s *Reader) Credentials(ctx context.Context, cluster types.NamespacedName) (Credentials, error) {
	var secret corev1.Secret
	key := types.NamespacedName{Namespace: cluster.Namespace, Name: certs.ClientSecretName(cluster.Name)}
	if err := s.Client.Get(ctx, key, &secret); err != nil {
		return Credentials{}, fmt.Errorf("read the client certificate: %w", err)
	}
	return Credentials{
		CA: secret.Data["ca.crt"], Certificate: secret.Data[corev1.TLSCertKey], Key: secret.Data[corev1.TLSPrivateKeyKey],
	}, nil
}

// CredentialsOf reads an EtcdUser's credentials from its Secrets, whatever keys they use.
func (s *Reader) CredentialsOf(ctx context.Context, u *v1alpha1.EtcdUser) (Credentials, error) {
	var c Credentials
	for _, wanted := range certs.UserSecrets(u) {
		var secret corev1.Secret
		if err := s.Client.Get(ctx, types.NamespacedName{Namespace: u.Namespace, Name: wanted.Name}, &secret); err != nil {
			return c, fmt.Errorf("read the Secret of EtcdUser %s: %w", u.Name, err)
		}
		for key, value := range wanted.Data {
			switch value {
			case v1alpha1.ValueCA:
				c.CA = secret.Data[key]
			case v1alpha1.ValueCertificate:
				c.Certificate = secret.Data[key]
			case v1alpha1.ValuePrivateKey:
				c.Key = secret.Data[key]
			case v1alpha1.ValuePassword:
				c.User, c.Password = ptr.Deref(u.Status.PasswordUserName, permissions.Name(u)), string(secret.Data[key])
			}
		}
	}
	if len(c.CA) == 0 || len(c.Certificate) == 0 || len(c.Key) == 0 {
		return c, fmt.Errorf("the Secrets of EtcdUser %s lack the CA, certificate or key: see spec.secrets", u.Name)
	}
	return c, nil
}

// TLS returns the configuration for connecting to a member.
func (c Credentials) TLS() (*tls.Config, error) {
	certificate, err := tls.X509KeyPair(c.Certificate, c.Key)
	if err != nil {
		return nil, fmt.Errorf("invalid client certificate: %w", err)
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(c.CA) {
		return nil, errors.New("the client Secret has no CA (ca.crt)")
	}
	return &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: roots, Certificates: []tls.Certificate{certificate}}, nil
}

// certificateEnds is until when clients accept the certificate that the member shows; zero when that is not known.
// Without a client's certificate it is not asked: the member would log a complaint each time.
func (s *Reader) certificateEnds(ctx context.Context, pod *corev1.Pod) endOfCertificate {
	s.mu.Lock()
	known, forward := s.certificates[pod.UID], s.open[pod.UID]
	s.mu.Unlock()
	if forward == nil || (time.Since(known.seen) < believed && !known.late) {
		return known
	}
	cluster := types.NamespacedName{Namespace: pod.Namespace, Name: pod.Labels[metadata.LabelCluster]}
	known = endOfCertificate{seen: time.Now()}
	credentials, err := s.Credentials(ctx, cluster)
	known.err = client.IgnoreNotFound(err)
	if err == nil { // without TLS there is none
		known.ends = served(ctx, forward.Address(metadata.ClientPort), credentials)
		known.late = errors.Is(ctx.Err(), context.DeadlineExceeded)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.certificates[pod.UID] = known
	return known
}

// certificateError is why the certificates of members could not be looked at, if they could not.
func (s *Reader) certificateError(pods []corev1.Pod) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, pod := range pods {
		if err := s.certificates[pod.UID].err; err != nil {
			return err
		}
	}
	return nil
}

// served is until when clients accept the certificate that is shown at the address; zero when none is.
func served(ctx context.Context, address string, credentials Credentials) time.Time {
	config, err := credentials.TLS()
	if err != nil {
		return time.Time{}
	}
	config.InsecureSkipVerify = true
	dialer := tls.Dialer{Config: config}
	conn, err := dialer.DialContext(ctx, "tcp", address)
	if err != nil {
		return time.Time{}
	}
	defer conn.Close() //nolint:errcheck // nothing was written
	state, ok := conn.(*tls.Conn)
	if !ok || len(state.ConnectionState().PeerCertificates) == 0 {
		return time.Time{}
	}
	return accepted(state.ConnectionState().PeerCertificates, credentials.CA)
}

// accepted is until when a certificate is, that is shown with the intermediates above it: the first end of all on the
// chain to a CA that clients trust.
func accepted(shown []*x509.Certificate, trusted []byte) time.Time {
	var chain []byte
	for _, certificate := range shown {
		chain = append(chain, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate.Raw})...)
	}
	bundle, err := pki.ParseBundle(trusted)
	if verified := bundle.Chain(chain); err == nil && len(verified) > 0 {
		return pki.FirstToEnd(verified).NotAfter
	}
	return shown[0].NotAfter
}
