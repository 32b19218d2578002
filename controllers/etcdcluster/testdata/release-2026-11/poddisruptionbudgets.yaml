apiVersion: v1
items:
- apiVersion: policy/v1
  kind: PodDisruptionBudget
  metadata:
    annotations:
      quorate.dev/desired: d7235a09399ff445
    creationTimestamp: "2026-11-22T04:09:57Z"
    generation: 1
    labels:
      app.kubernetes.io/component: disruption-budget
      app.kubernetes.io/instance: demo
      app.kubernetes.io/managed-by: quorate
      app.kubernetes.io/name: etcd
      quorate.dev/cluster: demo
    name: demo
    namespace: recorded
    ownerReferences:
    - apiVersion: quorate.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: EtcdCluster
      name: demo
      uid: e85b4aec-73fb-44af-ac26-46d151bf8a26
    resourceVersion: "870"
    uid: 19e245a4-d618-4a37-894f-9473dee0bee9
  spec:
    minAvailable: 2
    selector:
      matchLabels:
        app.kubernetes.io/component: member
        quorate.dev/cluster: demo
        quorate.dev/role: voter
    unhealthyPodEvictionPolicy: IfHealthyBudget
  status:
    conditions:
    - lastTransitionTime: "2026-11-22T04:10:01Z"
      message: ""
      observedGeneration: 1
      reason: SufficientPods
      status: "True"
      type: DisruptionAllowed
    currentHealthy: 3
    desiredHealthy: 2
    disruptionsAllowed: 1
    expectedPods: 3
    observedGeneration: 1
kind: List
metadata:
  resourceVersion: ""
