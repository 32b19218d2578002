package contents

// Upload describes a snapshot file that quorate-archive has stored and checked. The plugin reads it as JSON, and may be
// of another release.
type Upload struct {
	// SHA256 is the hash of the bytes that arrived, in hexadecimal digits.
	SHA256 string `json:"sha256"`
	// State names the file and its revision, and says if its keys could not be checked.
	State string `json:"state"`
	// Size is the size of the uncompressed database in bytes.
	Size int64 `json:"size"`
	// Minor is the oldest etcd minor version that can use the database; empty if that is not recorded.
	Minor string `json:"minor,omitempty"`
	// Authentication reports whether it is enabled, and Managed whether the operator had set it up.
	Authentication bool `json:"authentication,omitempty"`
	Managed        bool `json:"managed,omitempty"`
	// Users is the number of etcd users that the operator did not create.
	Users int `json:"users,omitempty"`
}
