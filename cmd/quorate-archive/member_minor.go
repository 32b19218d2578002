package main

// backupMinor ends a restore before it has written a data directory, so that the operator can select a release for a
// backup of this etcd minor version.
type backupMinor string

func (m backupMinor) Error() string { return "the backup is from etcd " + string(m) }

// checkMinor returns a backupMinor if the operator has asked for it, or expects another one.
// Invariant: a release that was only a guess restores no backup of another minor version.
func (o *fillOptions) checkMinor(read func() (string, error)) error {
	if !o.readMinor && o.expectedMinor == "" {
		return nil
	}
	minor, err := read()
	if err == nil && (o.readMinor || minor != o.expectedMinor) {
		return backupMinor(minor)
	}
	return err
}
