package framework

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net/http"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Fetch gets a page from the operator, whose certificate is self-signed. The token may be empty.
func Fetch(ctx context.Context, url, token string) (code int, page string, err error) {
	ctx, cancel := context.WithTimeout(ctx, 15*time.Second)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return 0, "", err
	}
	if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	transport := &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, DisableKeepAlives: true}
	response, err := (&http.Client{Transport: transport}).Do(request)
	if err != nil {
		return 0, "", err
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	return response.StatusCode, string(body), err
}

// Token returns a token of a ServiceAccount, which it creates if necessary.
func (e *Environment) Token(ctx context.Context, namespace, name string) (string, error) {
	account := &corev1.ServiceAccount{Namespace: namespace, Name: name}
	if err := client.IgnoreAlreadyExists(e.Client.Create(ctx, account)); err != nil {
		return "", fmt.Errorf("create ServiceAccount %s: %w", name, err)
	}
	request, err := e.Clientset.CoreV1().ServiceAccounts(namespace).CreateToken(ctx, name,
		&authenticationv1.TokenRequest{}, metav1.CreateOptions{})
	if err != nil {
		return "", fmt.Errorf("get a token of %s: %w", name, err)
	}
	return request.Status.Token, nil
}

// MetricsToken is a Token that may read the operator's metrics. The permission is deleted with the namespace.
func (e *Environment) MetricsToken(ctx context.Context, namespace, name string) (string, error) {
	var owner corev1.Namespace
	if err := e.Client.Get(ctx, client.ObjectKey{Name: namespace}, &owner); err != nil {
		return "", fmt.Errorf("read namespace %s: %w", namespace, err)
	}
	binding := &rbacv1.ClusterRoleBinding{
		Name: namespace + "-" + name, OwnerReferences: []metav1.OwnerReference{
			{APIVersion: "v1", Kind: "Namespace", Name: namespace, UID: owner.UID},
		},
		RoleRef:  rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "quorate-metrics-reader"},
		Subjects: []rbacv1.Subject{{Kind: "ServiceAccount", Name: name, Namespace: namespace}},
	}
	if err := client.IgnoreAlreadyExists(e.Client.Create(ctx, binding)); err != nil {
		return "", fmt.Errorf("let %s read the metrics: %w", name, err)
	}
	return e.Token(ctx, namespace, name)
}
