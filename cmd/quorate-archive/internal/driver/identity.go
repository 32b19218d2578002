package driver

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync/atomic"

	"cloud.google.com/go/auth"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"
	"github.com/Azure/azure-sdk-for-go/sdk/azidentity"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/quorate/quorate/internal/archive/store"
)

// serviceAccount returns the Pod's ServiceAccount if the destination has no Secret, and otherwise "".
func serviceAccount() string { return os.Getenv("QUORATE_SERVICE_ACCOUNT") }

// noIdentity quotes the error of a cloud provider that gave the Pod no credentials.
func noIdentity(cause error) error {
	if account := serviceAccount(); account != "" {
		return fmt.Errorf("%w for ServiceAccount %s: %w", store.ErrNoIdentity, account, cause)
	}
	return fmt.Errorf("no credentials are set, and %w: %w", store.ErrNoIdentity, cause)
}

// rejected quotes the answer to credentials that the storage does not accept, and says where they came from.
func rejected(answer string) error {
	if account := serviceAccount(); account != "" {
		return fmt.Errorf("%w of ServiceAccount %s (%s)", store.ErrCredentials, account, answer)
	}
	return fmt.Errorf("%w (%s). A corrected Secret or file is used without a restart", store.ErrCredentials, answer)
}

// denied quotes the answer to a request that a permission, a policy or a quota forbids. Only the storage knows which.
func denied(answer string) error {
	if account := serviceAccount(); account != "" {
		return fmt.Errorf("%w the request of ServiceAccount %s (%s)", store.ErrRefused, account, answer)
	}
	return fmt.Errorf("%w the request (%s)", store.ErrRefused, answer)
}

// nodeRole is the only result of amazonRole whose credentials come from EC2's instance metadata service.
const nodeRole = "the node's role, because the Pod has none"

var errMetadataDisabled = errors.New("AWS_EC2_METADATA_DISABLED is true")

// amazonIdentity remembers the last error of Amazon's provider. The client drops it and continues anonymously, which a
// bucket without authentication relies on.
type amazonIdentity struct {
	credentials.IAM
	failed atomic.Pointer[error]
}

func (a *amazonIdentity) RetrieveWithCredContext(c *credentials.CredContext) (credentials.Value, error) {
	value, err := credentials.Value{}, errMetadataDisabled
	// Amazon's SDKs honor this variable, but MinIO's provider does not.
	if amazonRole() != nodeRole || !strings.EqualFold(os.Getenv("AWS_EC2_METADATA_DISABLED"), "true") {
		value, err = a.IAM.RetrieveWithCredContext(c)
	}
	a.failed.Store(&err)
	return value, err
}

// failure returns why the last request had no credentials; nil if it had some.
func (a *amazonIdentity) failure() error {
	if err := a.failed.Load(); err != nil && *err != nil {
		return noIdentity(fmt.Errorf("%s: %w", amazonRole(), *err))
	}
	return nil
}

// amazonRole says which role the provider asks for, from the variables that EKS adds to a Pod.
func amazonRole() string {
	switch {
	case os.Getenv("AWS_WEB_IDENTITY_TOKEN_FILE") != "":
		return "role " + os.Getenv("AWS_ROLE_ARN")
	case os.Getenv("AWS_CONTAINER_CREDENTIALS_FULL_URI")+os.Getenv("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI") != "":
		return "the role from EKS Pod Identity"
	default:
		return nodeRole
	}
}

// googlePodCredentials takes the universe domain from the client's own setting. Google's library would ask the
// metadata server for it before the first token, and fail the request if no answer comes within a second.
func googlePodCredentials(detected auth.TokenProvider) *auth.Credentials {
	return auth.NewCredentials(&auth.CredentialsOptions{
		TokenProvider: googleIdentity{detected},
		UniverseDomainProvider: auth.CredentialsPropertyFunc(func(context.Context) (string, error) {
			return os.Getenv("GOOGLE_CLOUD_UNIVERSE_DOMAIN"), nil
		}),
	})
}

// googleIdentity tells the errors of Google's metadata server from those of the storage.
type googleIdentity struct{ auth.TokenProvider }

func (g googleIdentity) Token(ctx context.Context) (*auth.Token, error) {
	token, err := g.TokenProvider.Token(ctx)
	if err != nil {
		return nil, noIdentity(err)
	}
	return token, nil
}

// azureCause shortens an error of Microsoft Entra ID, which is a page long and has new trace IDs at every attempt.
func azureCause(failed *azidentity.AuthenticationFailedError) error {
	var answer struct {
		Description string `json:"error_description"`
	}
	if failed.RawResponse == nil || runtime.UnmarshalAsJSON(failed.RawResponse, &answer) != nil ||
		answer.Description == "" {
		return failed
	}
	cause, _, _ := strings.Cut(answer.Description, "Trace ID:")
	return errors.New(strings.TrimSpace(cause))
}
