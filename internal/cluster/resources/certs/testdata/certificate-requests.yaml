client:
  Client: true
  CommonName: client
  DNSNames: null
  IPs: null
  Lifetime: 31536000000000000
  Organization: ""
  Server: false
operator:
  Client: true
  CommonName: root
  DNSNames: null
  IPs: null
  Lifetime: 31536000000000000
  Organization: ""
  Server: false
peer:
  Client: true
  CommonName: etcd-peer-ca2976bfd3bf1218
  DNSNames:
  - '*.demo-peers.shop.svc'
  IPs: null
  Lifetime: 31536000000000000
  Organization: ""
  Server: true
server:
  Client: true
  CommonName: etcd-server
  DNSNames:
  - '*.demo-peers.shop.svc'
  - demo-0
  - demo-0.shop
  - demo-0.shop.svc
  - demo-0.shop.svc.cluster.local
  - demo-1
  - demo-1.shop
  - demo-1.shop.svc
  - demo-1.shop.svc.cluster.local
  - demo-2
  - demo-2.shop
  - demo-2.shop.svc
  - demo-2.shop.svc.cluster.local
  - demo-3
  - demo-3.shop
  - demo-3.shop.svc
  - demo-3.shop.svc.cluster.local
  - demo-4
  - demo-4.shop
  - demo-4.shop.svc
  - demo-4.shop.svc.cluster.local
  - demo-5
  - demo-5.shop
  - demo-5.shop.svc
  - demo-5.shop.svc.cluster.local
  - demo-6
  - demo-6.shop
  - demo-6.shop.svc
  - demo-6.shop.svc.cluster.local
  - demo-7
  - demo-7.shop
  - demo-7.shop.svc
  - demo-7.shop.svc.cluster.local
  - demo-client
  - demo-client.shop
  - demo-client.shop.svc
  - demo-client.shop.svc.cluster.local
  - localhost
  IPs:
  - 127.0.0.1
  - ::1
  Lifetime: 31536000000000000
  Organization: ""
  Server: true
