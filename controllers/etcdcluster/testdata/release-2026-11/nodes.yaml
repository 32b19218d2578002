apiVersion: v1
items:
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      node.alpha.kubernetes.io/ttl: "0"
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2026-11-22T04:07:31Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: worker-1
      kubernetes.io/os: linux
      topology.kubernetes.io/region: local
      topology.kubernetes.io/zone: zone-1
    name: worker-1
    resourceVersion: "919"
    uid: 58ace694-01db-40c5-8433-e6ad521ddf4f
  spec: {}
  status:
    addresses:
    - address: 10.244.0.11
      type: InternalIP
    - address: worker-1
      type: Hostname
    allocatable:
      cpu: "2"
      ephemeral-storage: 264212084Ki
      hugepages-1Gi: "0"
      hugepages-2Mi: "0"
      memory: 24581700Ki
      pods: "200"
    capacity:
      cpu: "2"
      ephemeral-storage: 264212084Ki
      hugepages-1Gi: "0"
      hugepages-2Mi: "0"
      memory: 24684100Ki
      pods: "200"
    conditions:
    - lastHeartbeatTime: "2026-11-22T04:10:20Z"
      lastTransitionTime: "2026-11-22T04:07:29Z"
      message: kubelet has sufficient memory available
      reason: KubeletHasSufficientMemory
      status: "False"
      type: MemoryPressure
    - lastHeartbeatTime: "2026-11-22T04:10:20Z"
      lastTransitionTime: "2026-11-22T04:07:29Z"
      message: kubelet has no disk pressure
      reason: KubeletHasNoDiskPressure
      status: "False"
      type: DiskPressure
    - lastHeartbeatTime: "2026-11-22T04:10:20Z"
      lastTransitionTime: "2026-11-22T04:07:29Z"
      message: kubelet has sufficient PID available
      reason: KubeletHasSufficientPID
      status: "False"
      type: PIDPressure
    - lastHeartbeatTime: "2026-11-22T04:10:20Z"
      lastTransitionTime: "2026-11-22T04:07:33Z"
      message: kubelet is posting ready status
      reason: KubeletReady
      status: "True"
      type: Ready
    daemonEndpoints:
      kubeletEndpoint:
        Port: 10250
    declaredFeatures:
    - ExtendWebSocketsToKubelet
    - InPlacePodLevelResourcesVerticalScaling
    - InPlacePodVerticalScalingInitContainers
    - RestartAllContainersOnContainerExits
    images:
    - names:
      - gcr.io/etcd-development/etcd:v3.5.35
      sizeBytes: 64791316
    - names:
      - gcr.io/etcd-development/etcd:v3.6.16
      sizeBytes: 62935828
    - names:
      - gcr.io/etcd-development/etcd:v3.7.3
      sizeBytes: 58131220
    - names:
      - quorate.dev/quorate:dev
      sizeBytes: 56970969
    - names:
      - quorate.local/coredns:1.15.0
      sizeBytes: 54713561
    - names:
      - quorate.local/pause:1
      sizeBytes: 1428694
    nodeInfo:
      architecture: amd64
      bootID: 88bbdf14-3396-44ff-847f-aaee6ecff3bd
      containerRuntimeVersion: containerd://1.6.20
      kernelVersion: 6.18.44-fc-v509
      kubeProxyVersion: ""
      kubeletVersion: v1.36.3
      machineID: 3d1219c7c4c5404aaa1f6d2a48adfda4
      operatingSystem: linux
      osImage: Debian GNU/Linux 12 (bookworm)
      systemUUID: 3d1219c7c4c5404aaa1f6d2a48adfda4
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      node.alpha.kubernetes.io/ttl: "0"
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2026-11-22T04:07:29Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: worker-2
      kubernetes.io/os: linux
      topology.kubernetes.io/region: local
      topology.kubernetes.io/zone: zone-2
    name: worker-2
    resourceVersion: "916"
    uid: b2aa6cc2-8444-4009-9fb9-cc39113871d4
  spec: {}
  status:
    addresses:
    - address: 10.244.0.12
      type: InternalIP
    - address: worker-2
      type: Hostname
    allocatable:
      cpu: "2"
      ephemeral-storage: 264212084Ki
      hugepages-1Gi: "0"
      hugepages-2Mi: "0"
      memory: 24581700Ki
      pods: "200"
    capacity:
      cpu: "2"
      ephemeral-storage: 264212084Ki
      hugepages-1Gi: "0"
      hugepages-2Mi: "0"
      memory: 24684100Ki
      pods: "200"
    conditions:
    - lastHeartbeatTime: "2026-11-22T04:10:19Z"
      lastTransitionTime: "2026-11-22T04:07:29Z"
      message: kubelet has sufficient memory available
      reason: KubeletHasSufficientMemory
      status: "False"
      type: MemoryPressure
    - lastHeartbeatTime: "2026-11-22T04:10:19Z"
      lastTransitionTime: "2026-11-22T04:07:29Z"
      message: kubelet has no disk pressure
      reason: KubeletHasNoDiskPressure
      status: "False"
      type: DiskPressure
    - lastHeartbeatTime: "2026-11-22T04:10:19Z"
      lastTransitionTime: "2026-11-22T04:07:29Z"
      message: kubelet has sufficient PID available
      reason: KubeletHasSufficientPID
      status: "False"
      type: PIDPressure
    - lastHeartbeatTime: "2026-11-22T04:10:19Z"
      lastTransitionTime: "2026-11-22T04:07:31Z"
      message: kubelet is posting ready status
      reason: KubeletReady
      status: "True"
      type: Ready
    daemonEndpoints:
      kubeletEndpoint:
        Port: 10250
    declaredFeatures:
    - ExtendWebSocketsToKubelet
    - InPlacePodLevelResourcesVerticalScaling
    - InPlacePodVerticalScalingInitContainers
    - RestartAllContainersOnContainerExits
    images:
    - names:
      - gcr.io/etcd-development/etcd:v3.5.35
      sizeBytes: 64791316
    - names:
      - gcr.io/etcd-development/etcd:v3.6.16
      sizeBytes: 62935828
    - names:
      - gcr.io/etcd-development/etcd:v3.7.3
      sizeBytes: 58131220
    - names:
      - quorate.dev/quorate:dev
      sizeBytes: 56970969
    - names:
      - quorate.local/coredns:1.15.0
      sizeBytes: 54713561
    - names:
      - quorate.local/pause:1
      sizeBytes: 1428694
    nodeInfo:
      architecture: amd64
      bootID: 88bbdf14-3396-44ff-847f-aaee6ecff3bd
      containerRuntimeVersion: containerd://1.6.20
      kernelVersion: 6.18.44-fc-v509
      kubeProxyVersion: ""
      kubeletVersion: v1.36.3
      machineID: 3d1219c7c4c5404aaa1f6d2a48adfda4
      operatingSystem: linux
      osImage: Debian GNU/Linux 12 (bookworm)
      systemUUID: 3d1219c7c4c5404aaa1f6d2a48adfda4
- apiVersion: v1
  kind: Node
  metadata:
    annotations:
      node.alpha.kubernetes.io/ttl: "0"
      volumes.kubernetes.io/controller-managed-attach-detach: "true"
    creationTimestamp: "2026-11-22T04:07:29Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: worker-3
      kubernetes.io/os: linux
      topology.kubernetes.io/region: local
      topology.kubernetes.io/zone: zone-3
    name: worker-3
    resourceVersion: "917"
    uid: e361c737-531c-484c-85fb-b75dc2739558
  spec: {}
  status:
    addresses:
    - address: 10.244.0.13
      type: InternalIP
    - address: worker-3
      type: Hostname
    allocatable:
      cpu: "2"
      ephemeral-storage: 264212084Ki
      hugepages-1Gi: "0"
      hugepages-2Mi: "0"
      memory: 24581700Ki
      pods: "200"
    capacity:
      cpu: "2"
      ephemeral-storage: 264212084Ki
      hugepages-1Gi: "0"
      hugepages-2Mi: "0"
      memory: 24684100Ki
      pods: "200"
    conditions:
    - lastHeartbeatTime: "2026-11-22T04:10:20Z"
      lastTransitionTime: "2026-11-22T04:07:29Z"
      message: kubelet has sufficient memory available
      reason: KubeletHasSufficientMemory
      status: "False"
      type: MemoryPressure
    - lastHeartbeatTime: "2026-11-22T04:10:20Z"
      lastTransitionTime: "2026-11-22T04:07:29Z"
      message: kubelet has no disk pressure
      reason: KubeletHasNoDiskPressure
      status: "False"
      type: DiskPressure
    - lastHeartbeatTime: "2026-11-22T04:10:20Z"
      lastTransitionTime: "2026-11-22T04:07:29Z"
      message: kubelet has sufficient PID available
      reason: KubeletHasSufficientPID
      status: "False"
      type: PIDPressure
    - lastHeartbeatTime: "2026-11-22T04:10:20Z"
      lastTransitionTime: "2026-11-22T04:07:32Z"
      message: kubelet is posting ready status
      reason: KubeletReady
      status: "True"
      type: Ready
    daemonEndpoints:
      kubeletEndpoint:
        Port: 10250
    declaredFeatures:
    - ExtendWebSocketsToKubelet
    - InPlacePodLevelResourcesVerticalScaling
    - InPlacePodVerticalScalingInitContainers
    - RestartAllContainersOnContainerExits
    images:
    - names:
      - gcr.io/etcd-development/etcd:v3.5.35
      sizeBytes: 64791316
    - names:
      - gcr.io/etcd-development/etcd:v3.6.16
      sizeBytes: 62935828
    - names:
      - gcr.io/etcd-development/etcd:v3.7.3
      sizeBytes: 58131220
    - names:
      - quorate.dev/quorate:dev
      sizeBytes: 56970969
    - names:
      - quorate.local/coredns:1.15.0
      sizeBytes: 54713561
    - names:
      - quorate.local/pause:1
      sizeBytes: 1428694
    nodeInfo:
      architecture: amd64
      bootID: 88bbdf14-3396-44ff-847f-aaee6ecff3bd
      containerRuntimeVersion: containerd://1.6.20
      kernelVersion: 6.18.44-fc-v509
      kubeProxyVersion: ""
      kubeletVersion: v1.36.3
      machineID: 3d1219c7c4c5404aaa1f6d2a48adfda4
      operatingSystem: linux
      osImage: Debian GNU/Linux 12 (bookworm)
      systemUUID: 3d1219c7c4c5404aaa1f6d2a48adfda4
kind: List
metadata:
  resourceVersion: ""
