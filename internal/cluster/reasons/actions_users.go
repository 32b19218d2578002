package reasons

// The field is often removed by accident, when a partial manifest is applied.
const orKeepAuth = ". To keep authentication instead, set spec.access.authentication: Enabled"

// Actions for authentication, users and their Secrets.
var (
	DeleteClientUser            = action("Run etcdctl user delete client")
	DeleteOperatorUser          = action("Run etcdctl user delete %s, and the operator will recreate it")
	DeleteTenants               = action("Delete them, or set spec.access.authentication: Enabled")
	RotateCAs                   = action("Rotate the CAs: set spec.tls.caRotation to a new value" + orKeepAuth)
	DescribeCertificateRequest  = action("To see why, run: kubectl -n %s describe certificaterequest %s")
	AskClusterOwner             = action("Ask its owner to check its status")
	RenameUser                  = action("Choose another name, or run etcdctl user delete %s")
	RequestCertificateElsewhere = action("Request a client certificate from that CA's administrator")
	DedicateIssuer              = action("Give the cluster a dedicated Issuer with a self-signed CA")
	RenameSecret                = action("Delete it, or choose another name in spec.secrets")
	ExcludeSecretFromTool       = action("Exclude the Secret from the tool or admission policy that changes it. If this " +
		"message stays, delete the Secret, and the operator creates it again")
	ShortenUserName             = action("Create an EtcdUser with a shorter name")
	RecreateUserForCluster      = action("Recreate it for the correct cluster, or %s")
	EnableAuthenticationOrAllow = action("Set its spec.access.authentication to Enabled, or %s")
	RequestFewerPermissions     = action("Request fewer permissions, or %s")
	UpgradeClusterForUser       = action("Set spec.version of EtcdCluster %s to %s or later")
	DisableAuthentication       = action("Run etcdctl auth disable --user=root:PASSWORD")
	GrantRootRole               = action("To give it access, grant the role root to the user %q")
	GiveIssuerNewCA             = action("Give the client certificate issuer a new CA key" + orKeepAuth)

	RestartToEndWatches = action("To end them now, run: kubectl quorate restart %s -n %s")

	EnableAuthenticationForRestores = action("Set spec.access.authentication of EtcdCluster %s to Enabled")

	AskForAuthentication = action("Add the earlier cluster's spec.access to the manifest, or run: kubectl patch " +
		`etcdclusters.quorate.dev %s -n %s --type=merge -p '{"spec":{"access":{"authentication":"Enabled"}}}'`)

	GiveGatewayClientsPasswords = action("Give its clients an EtcdUser with a password and withCommonName: false, then " +
		"set spec.access.gatewayClientsHavePasswords: true")
	CorrectUserSecrets = action("Correct spec.secrets, or the quota or policy that rejects the Secret. If the Secret is " +
		"immutable, delete it, and the operator recreates it")
	EnableAuthenticationOrDelete = action("Set spec.access.authentication of EtcdCluster %s to Enabled, or delete this " +
		"EtcdUser")
	ManageAuthentication = action("Set spec.access.authentication to Enabled to let the operator manage users, create " +
		"the user client yourself, or run kubectl -n %s exec %s -- etcdctl --user=root:PASSWORD auth disable")
	AwaitUpgrade = action(
		"Let the rollout of %s finish. If it is waiting, the Progressing condition says why")
	GiveOperatorCertificate = action("Give the operator a client certificate for a user with the role root, or run " +
		"etcdctl auth disable --user=root:PASSWORD")
)
