# Workers run pipelines, never vote, and need no persistent volume: see `help kubernetes`. Their label
# differs from that of the voters, so that the Services and the disruption budget do not select them.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: conveyor-worker
  labels: { app.kubernetes.io/name: conveyor-worker }
spec:
  replicas: 0
  selector:
    matchLabels: { app.kubernetes.io/name: conveyor-worker }
  template:
    metadata:
      labels: { app.kubernetes.io/name: conveyor-worker }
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
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: conveyor-worker }
      containers:
        - name: node
          image: conveyor-etl-router:0.9.0
          args:
            - --worker
            - --raft-advertise-addr=$(POD_IP):50052
            - --peers=conveyor-1.conveyor-raft:50052,conveyor-2.conveyor-raft:50052,conveyor-3.conveyor-raft:50052
          envFrom:
            - secretRef: { name: conveyor-secrets, optional: true }
          env:
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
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
          readinessProbe:
            httpGet: { path: /readyz, port: http, scheme: HTTPS }
            periodSeconds: 5
            timeoutSeconds: 5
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
            - { name: tmp, mountPath: /tmp }
      volumes:
        # cert-manager renews the certificate, and nodes use it without a restart.
        - { name: tls, secret: { secretName: conveyor-node-tls, defaultMode: 0440 } }
        - { name: admin, secret: { secretName: conveyor-admin, defaultMode: 0440 } }
        - { name: data, emptyDir: {} }
        - { name: tmp, emptyDir: {} }
