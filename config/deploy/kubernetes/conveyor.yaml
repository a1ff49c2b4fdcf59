# Three voters with TLS and authentication. `help kubernetes` explains how to install and operate them.
#
# The name of a pod in the headless service is its Raft address. Increasing `replicas` alone does not add
# nodes to the cluster.
apiVersion: v1
kind: ConfigMap
metadata:
  name: conveyor-nodes
  labels: { app.kubernetes.io/name: conveyor-etl-router }
data:
  # The settings file of each pod. A pod that has lost its volume needs a new id: see "A lost volume in
  # Kubernetes" in `help cluster-guide`. Keep the ids when you take this manifest from a later release.
  conveyor-1.yaml: "node: { id: 1 }"
  conveyor-2.yaml: "node: { id: 2 }"
  conveyor-3.yaml: "node: { id: 3 }"
---
apiVersion: v1
kind: Service
metadata:
  name: conveyor-raft
  labels: { app.kubernetes.io/name: conveyor-etl-router }
spec:
  # Nodes must find each other before they are ready, since they form the cluster together.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: conveyor-etl-router }
  ports:
    - { name: raft, port: 50052, targetPort: raft }
---
apiVersion: v1
kind: Service
metadata:
  name: conveyor
  labels: { app.kubernetes.io/name: conveyor-etl-router }
spec:
  # For clients. Every node accepts every request.
  selector: { app.kubernetes.io/name: conveyor-etl-router }
  ports:
    - { name: grpc, port: 50051, targetPort: grpc }
---
apiVersion: v1
kind: Service
metadata:
  name: conveyor-http
  labels: { app.kubernetes.io/name: conveyor-etl-router }
spec:
  # For webhooks, the web page and the HTTP API. A browser's session is known only to the node at which it
  # signed in, so an Ingress needs sticky sessions too.
  sessionAffinity: ClientIP
  selector: { app.kubernetes.io/name: conveyor-etl-router }
  ports:
    - { name: http, port: 9090, targetPort: http }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: conveyor
spec:
  # The cluster needs a majority of its nodes.
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: conveyor-etl-router }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: conveyor
  labels: { app.kubernetes.io/name: conveyor-etl-router }
spec:
  serviceName: conveyor-raft
  replicas: 3
  ordinals: { start: 1 }
  # A node becomes ready when the cluster is formed, which requires all nodes.
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app.kubernetes.io/name: conveyor-etl-router }
  template:
    metadata:
      labels: { app.kubernetes.io/name: conveyor-etl-router }
    spec:
      # The generated variables start with CONVEYOR_, like those of the settings.
      enableServiceLinks: false
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: conveyor-etl-router }
      containers:
        - name: node
          image: conveyor-etl-router:0.9.0
          args:
            - --config=/nodes/$(POD_NAME).yaml
            - --raft-advertise-addr=$(POD_NAME).conveyor-raft:50052
            - --peers=conveyor-1.conveyor-raft:50052,conveyor-2.conveyor-raft:50052,conveyor-3.conveyor-raft:50052
            - --pipelines=/pipelines
          envFrom:
            - secretRef: { name: conveyor-secrets, optional: true }
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - { name: CONVEYOR_NODE__LISTEN_ADDR, value: "0.0.0.0:50051" }
            - { name: CONVEYOR_NODE__RAFT_ADDR, value: "0.0.0.0:50052" }
            - { name: CONVEYOR_HTTP__LISTEN_ADDR, value: "0.0.0.0:9090" }
            - { name: CONVEYOR_NODE__DATA_DIR, value: /data/node }
            - { name: CONVEYOR_LOG__FORMAT, value: json }
            # A run of a job can take 1 GiB of the memory limit. Raise both together.
            - { name: CONVEYOR_JOBS__MAX_RUNS, value: "1" }
            - { name: CONVEYOR_TLS__CERT, value: /tls/tls.crt }
            - { name: CONVEYOR_TLS__KEY, value: /tls/tls.key }
            - { name: CONVEYOR_TLS__CA, value: /tls/ca.crt }
            # Workers have the addresses of their pods, which are in no certificate.
            - { name: CONVEYOR_CLUSTER__CERTIFICATE_NAME, value: conveyor }
            - { name: CONVEYOR_SECURITY__ADMIN_TOKEN_FILE, value: /admin/token }
            # The token of commands that run by `kubectl exec`.
            - { name: CONVEYOR_TOKEN_FILE, value: /admin/token }
          ports:
            - { name: grpc, containerPort: 50051 }
            - { name: raft, containerPort: 50052 }
            - { name: http, containerPort: 9090 }
          # /livez does not depend on the cluster, since a restart cannot restore a majority.
          startupProbe:
            httpGet: { path: /livez, port: http, scheme: HTTPS }
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet: { path: /livez, port: http, scheme: HTTPS }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # A rollout stops the next pod only when all accepted records are on two disks again.
          readinessProbe:
            httpGet: { path: "/readyz?copies=whole", port: http, scheme: HTTPS }
            periodSeconds: 5
            timeoutSeconds: 5
          # The node keeps serving until the Services have stopped sending it new connections.
          lifecycle:
            preStop: { sleep: { seconds: 5 } }
          resources:
            requests: { cpu: 250m, memory: 512Mi }
            limits: { memory: 2Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tls, mountPath: /tls, readOnly: true }
            - { name: admin, mountPath: /admin, readOnly: true }
            - { name: nodes, mountPath: /nodes, readOnly: true }
            - { name: pipelines, mountPath: /pipelines, readOnly: true }
            - { name: tmp, mountPath: /tmp }
      volumes:
        # cert-manager renews the certificate, and nodes use it without a restart.
        - { name: tls, secret: { secretName: conveyor-node-tls, defaultMode: 0440 } }
        - { name: admin, secret: { secretName: conveyor-admin, defaultMode: 0440 } }
        - { name: nodes, configMap: { name: conveyor-nodes } }
        - { name: pipelines, configMap: { name: conveyor-pipelines, optional: true } }
        - { name: tmp, emptyDir: {} }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOncePod]
        resources: { requests: { storage: 10Gi } }
