package v1alpha1

// ArchiveDestination is the object storage or volume that holds backups. Set exactly one field.
//
// +kubebuilder:validation:XValidation:rule="[has(self.s3), has(self.gcs), has(self.azure), has(self.volume)].filter(x, x).size() == 1",message="destination needs exactly one of s3, gcs, azure and volume"
type ArchiveDestination struct {
	// s3 is a bucket in Amazon S3 or in S3-compatible storage such as Ceph, Cloudflare R2 or MinIO.
	// +optional
	S3 *S3Destination `json:"s3,omitempty"`

	// gcs is a Google Cloud Storage bucket.
	// +optional
	GCS *GCSDestination `json:"gcs,omitempty"`

	// azure is an Azure Blob Storage container.
	// +optional
	Azure *AzureDestination `json:"azure,omitempty"`

	// volume is a PersistentVolumeClaim (PVC). It has to outlive the cluster, so prefer a separate storage system.
	// +optional
	Volume *VolumeDestination `json:"volume,omitempty"`
}

// S3Destination is an S3 bucket.
//
// +kubebuilder:validation:XValidation:rule="!has(self.kmsKeyID) || has(self.serverSideEncryption) && self.serverSideEncryption == 'aws:kms'",fieldPath=".kmsKeyID",message="kmsKeyID needs serverSideEncryption: aws:kms"
type S3Destination struct {
	// bucket is the name of the bucket.
	// +required
	// +kubebuilder:validation:MinLength=3
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:XValidation:rule="!self.contains('/') && !self.contains(' ')",message="bucket must be only the name, not a URL or path: for s3://backups/etcd, set bucket: backups and prefix: etcd"
	Bucket string `json:"bucket,omitempty"`

	// prefix is the path within the bucket. Leading and trailing slashes are ignored.
	// +optional
	// +kubebuilder:validation:MaxLength=512
	Prefix *string `json:"prefix,omitempty"`

	// region is the region of the bucket.
	// +optional
	// +kubebuilder:validation:MaxLength=64
	Region *string `json:"region,omitempty"`

	// endpoint is the URL of S3-compatible storage, such as https://s3.example.com. Any path in it is ignored.
	// +optional
	// +kubebuilder:validation:MaxLength=512
	// +kubebuilder:validation:XValidation:rule="self == '' || self.startsWith('https://') || self.startsWith('http://')",message="endpoint must be a URL that starts with https:// or http://"
	Endpoint *string `json:"endpoint,omitempty"`

	// caSecret references a Secret whose ca.crt is used to verify the endpoint's certificate.
	// +optional
	CASecret *SecretName `json:"caSecret,omitempty"`

	// credentialsSecret references a Secret with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. They can be
	// rotated without a restart. If unset, the workload identity of serviceAccountName is used.
	// +optional
	CredentialsSecret *SecretName `json:"credentialsSecret,omitempty"`

	// serverSideEncryption is the header x-amz-server-side-encryption of every upload, for a bucket policy that requires
	// it: AES256 or aws:kms. If unset, the bucket's default encryption applies. A restore does not need it.
	// +optional
	ServerSideEncryption *ServerSideEncryption `json:"serverSideEncryption,omitempty"`

	// kmsKeyID is the ID or ARN of the key for aws:kms. If unset, the storage chooses the key.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=2048
	KMSKeyID *string `json:"kmsKeyID,omitempty"`
}

// ServerSideEncryption is how S3 encrypts the objects that it stores.
// +kubebuilder:validation:Enum=AES256;"aws:kms"
type ServerSideEncryption string

const (
	// ServerSideEncryptionAES256 uses keys that S3 manages (SSE-S3).
	ServerSideEncryptionAES256 ServerSideEncryption = "AES256"
	// ServerSideEncryptionKMS uses a key of a key management service (SSE-KMS).
	ServerSideEncryptionKMS ServerSideEncryption = "aws:kms"
)

// GCSDestination is a Google Cloud Storage bucket.
type GCSDestination struct {
	// bucket is the name of the bucket.
	// +required
	// +kubebuilder:validation:MinLength=3
	// +kubebuilder:validation:MaxLength=222
	// +kubebuilder:validation:XValidation:rule="!self.contains('/') && !self.contains(' ')",message="bucket must be only the name, not a URL or path: for gs://backups/etcd, set bucket: backups and prefix: etcd"
	Bucket string `json:"bucket,omitempty"`

	// prefix is the path within the bucket. Leading and trailing slashes are ignored.
	// +optional
	// +kubebuilder:validation:MaxLength=512
	Prefix *string `json:"prefix,omitempty"`

	// endpoint overrides the public URL of the service, for example for Private Service Connect.
	// +optional
	// +kubebuilder:validation:MaxLength=512
	// +kubebuilder:validation:XValidation:rule="self == '' || self.startsWith('https://') || self.startsWith('http://')",message="endpoint must be a URL that starts with https:// or http://"
	Endpoint *string `json:"endpoint,omitempty"`

	// credentialsSecret references a Secret with a JSON service account key under GOOGLE_APPLICATION_CREDENTIALS. If
	// unset, the workload identity of serviceAccountName is used.
	// +optional
	CredentialsSecret *SecretName `json:"credentialsSecret,omitempty"`
}

// AzureDestination is an Azure Blob Storage container.
type AzureDestination struct {
	// account is the name of the storage account.
	// +required
	// +kubebuilder:validation:MinLength=3
	// +kubebuilder:validation:MaxLength=24
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]+$')",message="account must be the name of a storage account: lower-case letters and digits"
	Account string `json:"account,omitempty"`

	// container is the name of the container.
	// +required
	// +kubebuilder:validation:MinLength=3
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:XValidation:rule="!self.contains('/') && !self.contains(' ')",message="container must be only the name, not a URL or path: for backups/etcd, set container: backups and prefix: etcd"
	Container string `json:"container,omitempty"`

	// prefix is the path within the container. Leading and trailing slashes are ignored.
	// +optional
	// +kubebuilder:validation:MaxLength=512
	Prefix *string `json:"prefix,omitempty"`

	// endpoint overrides the URL https://ACCOUNT.blob.core.windows.net, for example in other Azure clouds.
	// +optional
	// +kubebuilder:validation:MaxLength=512
	// +kubebuilder:validation:XValidation:rule="self == '' || self.startsWith('https://') || self.startsWith('http://')",message="endpoint must be a URL that starts with https:// or http://"
	Endpoint *string `json:"endpoint,omitempty"`

	// credentialsSecret references a Secret with AZURE_STORAGE_KEY (an account key) or AZURE_STORAGE_SAS_TOKEN (a
	// shared access signature). If unset, the workload identity of serviceAccountName is used.
	// +optional
	CredentialsSecret *SecretName `json:"credentialsSecret,omitempty"`
}

// SecretName references a Secret in the same namespace.
type SecretName struct {
	// name is the name of the Secret.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')",message="must be the name of a Secret in this namespace: lower-case letters, digits, '-' and '.'"
	Name string `json:"name,omitempty"`
}

// VolumeDestination is a PersistentVolumeClaim in the same namespace.
type VolumeDestination struct {
	// claimName is the name of a PVC in the same namespace.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')",message="must be the name of a PVC in this namespace: lower-case letters, digits, '-' and '.'"
	ClaimName string `json:"claimName,omitempty"`
}
