# One collector of logs per machine. Each is a cluster of one node.
apiVersion: v1
kind: Namespace
metadata:
  name: conveyor-logs
  # The stricter policies forbid hostPath volumes.
  labels: { pod-security.kubernetes.io/enforce: privileged }
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: conveyor-logs
  labels: { app.kubernetes.io/name: conveyor-logs }
spec:
  selector:
    matchLabels: { app.kubernetes.io/name: conveyor-logs }
  # The old pod must release the data directory before the new one starts.
  updateStrategy:
    rollingUpdate: { maxSurge: 0, maxUnavailable: 1 }
  template:
    metadata:
      labels: { app.kubernetes.io/name: conveyor-logs }
    spec:
      enableServiceLinks: false
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 60
      nodeSelector: { kubernetes.io/os: linux }
      # Machines with taints have logs too.
      tolerations: [{ operator: Exists }]
      # Root owns the logs, and needs no capability to read them.
      securityContext:
        runAsUser: 0
        runAsGroup: 0
        seccompProfile: { type: RuntimeDefault }
      containers:
        # pipelines/kubernetes.yaml excludes the log of this container by its name.
        - name: conveyor-logs
          image: conveyor-etl-router:0.9.0
          args: [--node-id=1, --pipelines=/pipelines]
          envFrom:
            - secretRef: { name: opensearch }
          env:
            - name: LOG_HOST
              valueFrom: { fieldRef: { fieldPath: spec.nodeName } }
            - { name: CONVEYOR_STEPS__PATHS, value: "/var/log/pods,/var/lib/docker/containers" }
            # The node has no authentication, so other pods must not reach it.
            - { name: CONVEYOR_NODE__LISTEN_ADDR, value: "127.0.0.1:50051" }
            - { name: CONVEYOR_NODE__RAFT_ADDR, value: "127.0.0.1:50052" }
            - { name: CONVEYOR_HTTP__LISTEN_ADDR, value: "127.0.0.1:9090" }
          # The kubelet cannot reach the pod's loopback address, so the probes are commands.
          startupProbe:
            exec: { command: [/conveyor-etl-router, health] }
            periodSeconds: 5
            timeoutSeconds: 10
            failureThreshold: 60
          livenessProbe:
            exec: { command: [/conveyor-etl-router, health] }
            periodSeconds: 60
            timeoutSeconds: 10
          resources:
            requests: { cpu: 100m, memory: 256Mi }
            limits: { memory: 1Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: logs, mountPath: /var/log/pods, readOnly: true }
            - { name: docker-logs, mountPath: /var/lib/docker/containers, readOnly: true }
            - { name: pipelines, mountPath: /pipelines, readOnly: true }
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: logs, hostPath: { path: /var/log/pods, type: Directory } }
        # With Docker as the runtime, the logs of pods are links into this folder. Otherwise it stays empty.
        - name: docker-logs
          hostPath: { path: /var/lib/docker/containers, type: DirectoryOrCreate }
        - { name: pipelines, configMap: { name: pipelines } }
        # Offsets and waiting records must outlast the pod.
        - { name: data, hostPath: { path: /var/lib/conveyor-logs, type: DirectoryOrCreate } }
        - { name: tmp, emptyDir: {} }
