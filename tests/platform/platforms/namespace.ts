/** A namespace of Kubernetes per test, with volumes for its claims. */
import { BOX_ADDRESS } from "../box/layout.ts";
import { sh, untilSh, withDiagnosis, writeFile } from "../support/shell.ts";
import { applyObjects, startKubernetes } from "./kubernetes.ts";

/** A released volume is not used again, so each claim of a test needs its own. */
const VOLUME_COUNT = 10;

const STORAGE_CLASS = {
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: {
    name: "local",
    annotations: { "storageclass.kubernetes.io/is-default-class": "true" },
  },
  provisioner: "kubernetes.io/no-provisioner",
} as const;

const POD_DIAGNOSIS = `kubectl get pods,pvc -o wide; kubectl events --types=Warning | tail -n 20
  for pod in $(kubectl get pods -o name); do echo "--- $pod"; kubectl logs --tail=40 "$pod"; done`;

/** Makes a namespace the current one, and creates volumes. The box then resolves names like a pod in it. */
export async function useNamespace(namespace: string): Promise<void> {
  await sh(`kubectl config set-context --current --namespace=${namespace}`);
  const search = `search ${namespace}.svc.cluster.local`;
  await writeFile("/etc/resolv.conf", `nameserver ${BOX_ADDRESS}\n${search}\n`);
  await applyObjects([
    STORAGE_CLASS,
    ...Array.from({ length: VOLUME_COUNT }, () => createVolume(namespace)),
  ]);
  await untilSh("kubectl get serviceaccount default");
}

/** Registers a test that runs in a new namespace. */
export function kubernetesTest(name: string, body: () => Promise<void>): void {
  Deno.test(name, async () => {
    await startKubernetes();
    const namespace = `test-${crypto.randomUUID().slice(0, 8)}`;
    await sh(`kubectl create namespace ${namespace}
      kubectl label namespace ${namespace} pod-security.kubernetes.io/enforce=restricted`);
    try {
      await useNamespace(namespace);
      await withDiagnosis(POD_DIAGNOSIS, body);
    } finally {
      // The controller of namespaces waits for half the grace period of the pods that it finds.
      await sh(`kubectl delete statefulsets,deployments,daemonsets,pods --all --now
        kubectl delete namespace ${namespace} --wait=false; kubectl delete pv -l test=${namespace}`);
    }
  });
}

function createVolume(namespace: string): object {
  const onBox = { key: "kubernetes.io/hostname", operator: "In", values: ["box"] };
  return {
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: { name: crypto.randomUUID(), labels: { test: namespace } },
    spec: {
      storageClassName: STORAGE_CLASS.metadata.name,
      capacity: { storage: "10Gi" },
      accessModes: ["ReadWriteOncePod"],
      local: { path: Deno.makeTempDirSync() },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [onBox] }] } },
    },
  };
}
