apiVersion: v1
items:
- apiVersion: v1
  data:
    cluster-id: 574d51c1cdda678a
    formed: "true"
    generation: "1"
    initial-cluster: demo-0=https://demo-0.demo-peers.recorded.svc:2380,demo-1=https://demo-1.demo-peers.recorded.svc:2380,demo-2=https://demo-2.demo-peers.recorded.svc:2380
    launched: ee323888118703da,4163c1c75a6debe5,2c27d18e2e674dfd
    since: "2026-11-22T04:09:57Z"
    size: "3"
    token: c58de1e3-7500-46d9-bd01-8b5da7f752ac-1
    version: 3.6.16
  kind: ConfigMap
  metadata:
    creationTimestamp: "2026-11-22T04:09:57Z"
    labels:
      app.kubernetes.io/component: latch
      app.kubernetes.io/instance: demo
      app.kubernetes.io/managed-by: quorate
      app.kubernetes.io/name: etcd
      quorate.dev/cluster: demo
    name: demo-latch
    namespace: recorded
    resourceVersion: "833"
    uid: d77d3fe9-897a-4322-8e2e-630625891e49
- apiVersion: v1
  data:
    client-ca.crt: |
      -----BEGIN CERTIFICATE-----
      MIIBiTCCAS+gAwIBAgIQQcyjcAxlr7GA3Mt4z9qxszAKBggqhkjOPQQDAjAjMSEw
      HwYDVQQDExhkZW1vIGNsaWVudCBuNHNzZXViM2dhamgwHhcNMjYxMTIyMDQwNDU2
      WhcNMzYxMTE5MDQwOTU2WjAjMSEwHwYDVQQDExhkZW1vIGNsaWVudCBuNHNzZXVi
      M2dhamgwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAAQLSZ6bsz2KMJaW99EbWMnt
      qWiqFUKrYEkJb7LeJmO2Lb954q8Uc2rkkiCVhIIPbH9uYTZtlwyrGgF4kpXTlUxD
      o0UwQzAOBgNVHQ8BAf8EBAMCAQYwEgYDVR0TAQH/BAgwBgEB/wIBADAdBgNVHQ4E
      FgQUkCgQT5F2S+s2n/R8ZuyMjPZmJTMwCgYIKoZIzj0EAwIDSAAwRQIhAJmKARKk
      ki6NojDIq1Um2GIlr+bwc3tRJ6arPc4Djt3mAiAanWiLYrWNoorL5T/B4sW7QLbk
      97VSG7RqRuFXGzZUxA==
      -----END CERTIFICATE-----
    peer-ca.crt: |
      -----BEGIN CERTIFICATE-----
      MIIBhjCCASygAwIBAgIRAKvyFaklGHhi4OFpX1yBMzkwCgYIKoZIzj0EAwIwITEf
      MB0GA1UEAxMWZGVtbyBwZWVyIHV2cDVnenA0eDZwYjAeFw0yNjExMjIwNDA0NTZa
      Fw0zNjExMTkwNDA5NTZaMCExHzAdBgNVBAMTFmRlbW8gcGVlciB1dnA1Z3pwNHg2
      cGIwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAARzhvcVK3fssiM1JLeSLbGi1Sm3
      HqJqpEhn7MsK9hgDT5GXe/jk+jADH7LqdwR3uUZ7DHx8+iE4vWT4/SvtwD1to0Uw
      QzAOBgNVHQ8BAf8EBAMCAQYwEgYDVR0TAQH/BAgwBgEB/wIBADAdBgNVHQ4EFgQU
      a5uZPpAqJqAHBcssstXRyFprssQwCgYIKoZIzj0EAwIDSAAwRQIhAP/Qr90DQMV/
      yy3NNgZyDFzHAQdB2DWzxpYssT/UqYoHAiAENmFiQCEysCRuwDg2sx1gXhLCPoIv
      qcbHZJVPNvlm3g==
      -----END CERTIFICATE-----
    peer-common-name: etcd-peer-b4e7cda30c97e502
  immutable: true
  kind: ConfigMap
  metadata:
    creationTimestamp: "2026-11-22T04:09:57Z"
    labels:
      app.kubernetes.io/component: trust
      app.kubernetes.io/instance: demo
      app.kubernetes.io/managed-by: quorate
      app.kubernetes.io/name: etcd
      quorate.dev/cluster: demo
    name: demo-trust-47ff4fefe7b29f08
    namespace: recorded
    ownerReferences:
    - apiVersion: quorate.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: EtcdCluster
      name: demo
      uid: e85b4aec-73fb-44af-ac26-46d151bf8a26
    resourceVersion: "720"
    uid: d7a231e4-3e03-4a9e-bcac-0fec1f05eb45
- apiVersion: v1
  data:
    ca.crt: |
      -----BEGIN CERTIFICATE-----
      MIIBWDCB/6ADAgECAg827RohrK6nqri0y9hI8WcwCgYIKoZIzj0EAwIwDTELMAkG
      A1UEAxMCY2EwHhcNMjYxMTIyMDMwNzEzWhcNMjcxMTIyMDQwNzEzWjANMQswCQYD
      VQQDEwJjYTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABMESZNFUlZCSp19nE3qL
      wTsv4+EdcmlOLrnU0gGZlAgD4JyqX9eStqMprsdKyDW/ooWYd2ETg3yTrEHHw9uT
      qFWjQjBAMA4GA1UdDwEB/wQEAwIChDAPBgNVHRMBAf8EBTADAQH/MB0GA1UdDgQW
      BBSXmpQ73CVpty8x4TV75vobNf4PzDAKBggqhkjOPQQDAgNIADBFAiEArCKzt3/C
      yJYB+l2jO1HKi8f71UXafWFDw2EKCHD9P3ICIE8y5gd7Vuj2KOyy60NHJEj/48jP
      BknsT078eTM8ucWF
      -----END CERTIFICATE-----
  kind: ConfigMap
  metadata:
    annotations:
      kubernetes.io/description: Contains a CA bundle that can be used to verify the
        kube-apiserver when using internal endpoints such as the internal service
        IP or kubernetes.default.svc. No other usage is guaranteed across distributions
        of Kubernetes clusters.
    creationTimestamp: "2026-11-22T04:09:55Z"
    name: kube-root-ca.crt
    namespace: recorded
    resourceVersion: "700"
    uid: 2d2c3fb4-430c-44b2-bce5-f61da38b332e
kind: List
metadata:
  resourceVersion: ""
