# What to do about each top-level value of Bitnami's etcd chart (versions 8 to 12). KEY stands for the value's name.
use archives: [disasterRecovery]
use cluster.spec: [spec]
use cluster.spec.access and cluster.spec.tls: [auth]
use cluster.spec.clientService: [service]
use cluster.spec.etcd: [args, configuration, existingConfigmap]
use cluster.spec.etcd.autoCompaction: [autoCompactionMode, autoCompactionRetention]
use cluster.spec.etcd.extraArgs: [logLevel]
use cluster.spec.etcd for ETCD_ variables, and cluster.spec.podTemplate.spec.env for others:
  [extraEnvVars, extraEnvVarsCM, extraEnvVarsSecret, maxProcs]
use cluster.spec.image and cluster.spec.version: [image]
use cluster.spec.maintenance.defragmentation: [defrag]
use cluster.spec.podTemplate.metadata: [podAnnotations, podLabels]
use cluster.spec.podTemplate.spec.KEY: [affinity, nodeSelector, priorityClassName, resources, runtimeClassName,
  schedulerName, terminationGracePeriodSeconds, tolerations, topologySpreadConstraints]
use cluster.spec.podTemplate.spec.affinity: [nodeAffinityPreset, podAffinityPreset, podAntiAffinityPreset]
use cluster.spec.podTemplate.spec.resources: [resourcesPreset]
use cluster.spec.podTemplate.spec.securityContext: [containerSecurityContext, podSecurityContext, volumePermissions]
use cluster.spec.podTemplate.spec.serviceAccountName: [serviceAccount]
use cluster.spec.replicas: [replicaCount]
use cluster.spec.restore: [startFromSnapshot]
use cluster.spec.storage: [persistence, persistentVolumeClaimRetentionPolicy]
use cluster.spec.tls.extraSANs, unless it is cluster.local: [clusterDomain]
remove it, and enable monitoring in the operator's chart: [metrics]
remove it, because the operator manages this: [command, containerPorts, customLivenessProbe, customReadinessProbe,
  customStartupProbe, initialClusterState, initialClusterToken, lifecycleHooks, livenessProbe, pdb, podManagementPolicy,
  preUpgradeJob, readinessProbe, removeMemberOnContainerTermination, startupProbe, updateStrategy]
remove it, because there is no equivalent: [automountServiceAccountToken, diagnosticMode, extraDeploy,
  extraVolumeClaimTemplates, extraVolumeMounts, extraVolumes, hostAliases, initContainers, kubeVersion,
  namespaceOverride, shareProcessNamespace, sidecars, usePasswordFiles]
