apiVersion: apps/v1
kind: Deployment
metadata:
  name: quorate-controller-manager
  labels:
    app.kubernetes.io/component: controller-manager
spec:
  # One replica leads. The standby takes over if the leader's node fails, which is when the members there need it.
  # There is no PodDisruptionBudget: etcd keeps running without the operator, so it should never block a drain.
  replicas: 2
  strategy:
    type: RollingUpdate
    rollingUpdate:
      # Two replicas need no room for a third. This rounds down, so a single replica runs until its successor is ready.
      maxUnavailable: 50%
  selector:
    matchLabels:
      app.kubernetes.io/name: quorate
      app.kubernetes.io/component: controller-manager
  template:
    metadata:
      labels:
        app.kubernetes.io/name: quorate
        app.kubernetes.io/component: controller-manager
      annotations:
        kubectl.kubernetes.io/default-container: manager
    spec:
      serviceAccountName: quorate-controller-manager
      priorityClassName: system-cluster-critical
      terminationGracePeriodSeconds: 30
      enableServiceLinks: false
      nodeSelector:
        kubernetes.io/os: linux
      # Only a preference, so that one node can run both replicas. Unlike a spread constraint, it leaves the scheduler's
      # default spreading over zones in place.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: quorate
                    app.kubernetes.io/component: controller-manager
                # Ignore the Pods that a rollout replaces, or both new ones may end up on the one node without them.
                matchLabelKeys: [pod-template-hash]
      # Leave a failed node sooner than the default 5 minutes, so that the operator can repair the members on it.
      tolerations:
        - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
        - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
      # No runAsUser: the image sets the user, and OpenShift assigns one from the namespace's range.
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: manager
          image: controller
          imagePullPolicy: IfNotPresent
          args:
            - --leader-elect
          env:
            # The operator uses these to find its own image, which it runs to inspect volumes after quorum loss.
            - name: CONTAINER_NAME
              value: manager
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
          ports:
            - name: metrics
              containerPort: 8443
            - name: health
              containerPort: 8081
          # The operator waits for the Kubernetes API before it responds. Allow an hour before restarting it.
          startupProbe:
            httpGet:
              path: /healthz
              port: health
            periodSeconds: 2
            failureThreshold: 1800
          livenessProbe:
            httpGet:
              path: /healthz
              port: health
            periodSeconds: 20
          readinessProbe:
            httpGet:
              path: /readyz
              port: health
            periodSeconds: 5
          resources:
            requests:
              cpu: 100m
              memory: 128Mi
            limits:
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
