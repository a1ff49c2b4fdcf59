# The StatefulSet uses an existing claim of this name. Keep it equal to `volumeClaimTemplates`.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-conveyor-1
  labels: { app.kubernetes.io/name: conveyor-etl-router }
spec:
  accessModes: [ReadWriteOncePod]
  resources: { requests: { storage: 10Gi } }
---
# This pod waits for the backup on its standard input.
apiVersion: v1
kind: Pod
metadata:
  name: conveyor-restore
spec:
  restartPolicy: Never
  enableServiceLinks: false
  automountServiceAccountToken: false
  securityContext:
    runAsNonRoot: true
    runAsUser: 65532
    runAsGroup: 65532
    fsGroup: 65532
    seccompProfile: { type: RuntimeDefault }
  containers:
    - name: restore
      image: conveyor-etl-router:0.9.0
      args: [restore, "-", --data-dir=/data/node]
      stdin: true
      stdinOnce: true
      resources:
        requests: { cpu: 250m, memory: 512Mi }
        limits: { memory: 2Gi }
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: { drop: [ALL] }
      volumeMounts:
        - { name: data, mountPath: /data }
        - { name: tmp, mountPath: /tmp }
  volumes:
    - { name: data, persistentVolumeClaim: { claimName: data-conveyor-1 } }
    - { name: tmp, emptyDir: {} }
