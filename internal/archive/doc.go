// Package archive is the stored format of continuous backups, and rebuilds a database from it at any revision.
//
// The log holds every revision in etcd's own encoding. A full copy is an ordinary etcd snapshot. A restore combines
// both into one database file while no etcd runs, so no lease expires, no request limit applies, and no revision is
// renumbered.
//
// The prefix of a file name says what it holds: format_ is the stored format and the index of a lineage, rebuild_ is
// restores, restore tests and retention, report fills in the types of package report for the operator, and read answers
// the plugin's history and undo commands. The package store holds the objects, and the package archiver writes them.
package archive
