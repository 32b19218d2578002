// Package backups tests the controllers of EtcdArchives and EtcdBackups together, against a model of Kubernetes, the
// backup program and its destination. It follows each of their actions to recovery.
package backups
