# These stand in for the EtcdCluster and the EtcdMember of the other operators. With the real names, kubectl would find
# two kinds of etcdclusters in the other tests.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: rivalclusters.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: RivalCluster, plural: rivalclusters}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: rivalmembers.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: RivalMember, plural: rivalmembers}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
---
# Like the policy in Cozystack's chart from 0.5.5 to 0.6.0, it lets only Kubernetes' own cleanup delete a member that
# lacks the annotation.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: protect-rival-members}
spec:
  matchConstraints:
    objectSelector: {matchExpressions: [{key: etcd-operator.cozystack.io/cluster, operator: Exists}]}
    resourceRules: [{apiGroups: [example.com], apiVersions: [v1], operations: [DELETE], resources: [rivalmembers]}]
  validations:
    - reason: Forbidden
      message: only the operator deletes members
      expression: >-
        oldObject.metadata.?annotations[?'etcd-operator.cozystack.io/allow-deletion'].orValue('') == 'true' ||
        request.userInfo.username in ['system:kube-controller-manager',
        'system:serviceaccount:kube-system:generic-garbage-collector', 'system:serviceaccount:kube-system:namespace-controller']
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: protect-rival-members}
spec: {policyName: protect-rival-members, validationActions: [Deny]}
