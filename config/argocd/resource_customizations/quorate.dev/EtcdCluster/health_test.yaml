tests:
- healthStatus:
    status: Progressing
    message: Waiting for the operator
  inputPath: testdata/not_seen.yaml
- healthStatus:
    status: Progressing
    message: Waiting for the operator
  inputPath: testdata/changed_since.yaml
- healthStatus:
    status: Healthy
    message: the only member is healthy
  inputPath: testdata/ready.yaml
- healthStatus:
    status: Progressing
    message: waiting for new-0, which is healthy, to become ready for clients
  inputPath: testdata/restarting.yaml
- healthStatus:
    status: Healthy
    message: 'hibernated: no Pod runs and the volumes are kept; remove spec.hibernated to wake the cluster'
  inputPath: testdata/hibernated.yaml
- healthStatus:
    status: Suspended
    message: 'spec.paused is set: nothing is changed until it is removed'
  inputPath: testdata/paused.yaml
- healthStatus:
    status: Degraded
    message: 'nothing is restored, and no member is started: there is no EtcdArchive missing in this namespace. Create it, or set spec.restore.from.archive to the location of the backup; see https://github.com/quorate/quorate/blob/main/docs/runbooks/restore-pending.md#restorerefused'
  inputPath: testdata/restore_refused.yaml
- healthStatus:
    status: Degraded
    message: 'no majority of the members serves: demo-0 does not answer. Bring their nodes and volumes back: nothing is lost then'
  inputPath: testdata/quorum_lost.yaml
- healthStatus:
    status: Progressing
    message: demo-1 does not answer
  inputPath: testdata/member_unhealthy.yaml
- healthStatus:
    status: Degraded
    message: Secret demo-ca has no certificate in ca.crt
  inputPath: testdata/certificate_problem.yaml
