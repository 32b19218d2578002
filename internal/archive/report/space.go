package report

// Space is the state of a backup volume, in bytes.
type Space struct {
	Free int64 `json:"free"`
	// Copy is what the newest full copy takes there, and Used what the archive's folder takes.
	Copy int64 `json:"copy"`
	Used int64 `json:"used"`
}

// IsLow reports whether backups may soon stop: at most the next copy still fits, or the archive cannot grow by a
// quarter, which matters if most of it is the log. The volume's own size says nothing, because on a local-path or NFS
// class it is that of a shared disk.
func (s Space) IsLow() bool { return s.Free < max(2*s.Copy, s.Used/4) }
