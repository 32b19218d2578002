package main

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"

	bolt "go.etcd.io/bbolt"
)

// etcd crashes on data from a newer minor version, which the status would report as quorum loss.
func TestStarts_RefusesDataOfNewerEtcd(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct{ storage, cluster, version, want string }{
		"data from the next minor":                      {"3.7.0", "3.7.0", "3.6.17", "set spec.version to a release of 3.7"},
		"data from the same minor":                      {"3.6.0", "3.6.0", "3.6.17", ""},
		"data from the previous minor":                  {"3.6.0", "3.6.0", "3.7.4", ""},
		"3.5 data on 3.6":                               {"", "3.5.0", "3.6.17", ""},
		"3.6 data on 3.5":                               {"3.6.0", "3.6.0", "3.5.36", ""},
		"3.7 data on 3.5, which 3.6 would refuse later": {"3.7.0", "3.7.0", "3.5.36", "set spec.version to a release of 3.7"},
		"data from the first member upgraded to 3.7":    {"3.7.0", "3.6.0", "3.6.17", "set spec.version to a release of 3.7"},
		"data that records no version":                  {"", "", "3.5.36", ""},
		"no target version, as in a manual restore":     {"3.7.0", "3.7.0", "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			path := filepath.Join(t.TempDir(), "db")
			err := starts(database(t, path, tt.storage, tt.cluster), tt.version)
			if (err != nil) != (tt.want != "") || err != nil && !strings.Contains(err.Error(), tt.want) {
				t.Errorf("etcd %q on it gives the error %v, want %q", tt.version, err, tt.want)
			}
		})
	}
}

func TestUsable_AsksForALargerVolumeOnlyIfThatHelps(t *testing.T) {
	t.Parallel()
	db := database(t, filepath.Join(t.TempDir(), "db"), "3.7.0", "3.7.0")
	for name, tt := range map[string]struct {
		version  string
		maxQuota int64
		grows    bool
	}{
		"the volume may grow":        {"3.7.5", 1 << 30, true},
		"the volume may not grow":    {"3.7.5", 0, false},
		"the version is refused too": {"3.6.18", 1 << 30, false},
	} {
		err := (&fillOptions{maxQuota: tt.maxQuota}).usable(db, tt.version, 1)
		if _, grows := errors.AsType[outgrown](err); err == nil || grows != tt.grows {
			t.Errorf("%s: the error is %v", name, err)
		}
	}
}

func TestHasRoom(t *testing.T) {
	t.Parallel()
	if !hasRoom(t.TempDir(), 1<<10) {
		t.Error("there is no room for a kilobyte")
	}
	if hasRoom(t.TempDir(), 1<<60) {
		t.Error("there is room for an exabyte")
	}
	if hasRoom(filepath.Join(t.TempDir(), "absent"), 1) {
		t.Error("there is room in a directory that is not there")
	}
}

// database creates a database that holds only etcd's version keys.
func database(t *testing.T, path, storage, cluster string) string {
	t.Helper()
	db, err := bolt.Open(path, 0o600, nil)
	if err != nil {
		t.Fatal(err)
	}
	err = db.Update(func(tx *bolt.Tx) error {
		for _, at := range [][3]string{{"meta", "storageVersion", storage}, {"cluster", "clusterVersion", cluster}} {
			bucket, err := tx.CreateBucket([]byte(at[0]))
			if err == nil && at[2] != "" {
				err = bucket.Put([]byte(at[1]), []byte(at[2]))
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := db.Close(); err != nil {
		t.Fatal(err)
	}
	return path
}
