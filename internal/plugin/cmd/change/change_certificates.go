package change

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/plugin/cli"
)

// NewCertificatesCommand returns the certificates command.
func NewCertificatesCommand(p *cli.Plugin) *cobra.Command {
	return cli.ParentCommand("certificates", "Manage TLS certificates", renewCommand(p))
}

func renewCommand(p *cli.Plugin) *cobra.Command {
	var o cli.ChangeOptions
	cmd := &cobra.Command{
		Use: "renew CLUSTER", Short: "Renew the member and client certificates now",
		Long: "Issue new member, client and EtcdUser certificates, and wait until all members serve theirs. No\n" +
			"member restarts and no client is disconnected. The CAs do not change, so the old certificates\n" +
			"remain valid until they expire.",
		Example: "  kubectl quorate certificates renew demo",
		Args:    cobra.ExactArgs(1), ValidArgsFunction: p.CompleteClusters,
		RunE: func(cmd *cobra.Command, args []string) error { return renewCertificates(cmd.Context(), p, o, args[0]) },
	}
	o.AddFlags(cmd)
	return cmd
}

func renewCertificates(ctx context.Context, p *cli.Plugin, o cli.ChangeOptions, name string) error {
	c, err := p.Cluster(ctx, name)
	if err != nil {
		return err
	}
	if err := mayRenew(c); err != nil {
		return err
	}
	asked := p.Source.Now().UTC().Truncate(time.Second)
	return p.CarryOut(ctx, o, cli.Change{
		Cluster: c, Annotations: map[string]any{v1alpha1.AnnotationRenewCertificates: asked.Format(time.RFC3339)},
		Done: func(c *v1alpha1.EtcdCluster) (string, bool) { return describeRenewal(c), renewedSince(c, asked) },
	})
}

func describeRenewal(c *v1alpha1.EtcdCluster) string {
	happened := "all members serve new certificates"
	if cli.IsHibernated(c) {
		happened = "new certificates are issued, and the hibernated members will use them when they wake"
	}
	return happened + ". The client certificate is in Secret " + certs.ClientSecretName(c.Name)
}

// mayRenew returns an error if the operator does not issue this cluster's certificates or is paused.
func mayRenew(c *v1alpha1.EtcdCluster) error {
	switch mode := metadata.TLSMode(c); {
	case cli.IsPaused(c):
		return errors.New("the cluster is paused, so nothing would happen: " + cli.CommandFor("resume", c))
	case mode == v1alpha1.TLSDisabled:
		return fmt.Errorf("%s has no certificates: its tls.mode is Disabled", c.Name)
	case mode == v1alpha1.TLSSecrets:
		return fmt.Errorf("you manage the certificates of %s: update the Secrets listed in spec.tls.secrets",
			c.Name)
	case mode == v1alpha1.TLSCertManager:
		return fmt.Errorf("cert-manager issues the certificates of %s. To renew them, delete its Secrets; members "+
			"keep the old certificates meanwhile: kubectl delete secret -n %s %s", c.Name, c.Namespace,
			strings.Join(certs.SourceSecretNames(c), " "))
	}
	return nil
}

// renewedSince reports whether all certificates were issued at or after the given second and are being served.
func renewedSince(c *v1alpha1.EtcdCluster, asked time.Time) bool {
	valid := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionCertificatesValid)
	return c.Status.TLS != nil && c.Status.TLS.CertificatesIssued != nil &&
		!c.Status.TLS.CertificatesIssued.Add(time.Second).Before(asked) &&
		valid != nil && valid.Reason != v1alpha1.ReasonCertificateRenewing
}
