/** Kubernetes with one node. Its parts are plain processes, which share one certificate and one token. */
import { existsSync } from "node:fs";
import { BOX_ADDRESS, TOOLS } from "../box/layout.ts";
import { sh, startDaemon, writeFile } from "../support/shell.ts";

const DIR = "/var/lib/kubernetes";
const SOCKET = "/run/cri/containerd.sock";
const KUBECONFIG = `${Deno.env.get("HOME")}/.kube/config`;
const POD_NETWORK = "10.244.0.0/24";
const PAUSE_IMAGE = "localhost/pause:1";

export const API_PORT = 6443;
export const API_CERTIFICATE = `${DIR}/api.crt`;

/** The first process of every pod. */
const PAUSE_SOURCE = "#include <unistd.h>\nint main(void) { for (;;) pause(); }";

const CONTAINERD_CONFIG = `version = 2
root = "/var/lib/cri"
state = "/run/cri"
[grpc]
address = "${SOCKET}"
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "${PAUSE_IMAGE}"
restrict_oom_score_adj = true
disable_apparmor = true
disable_hugetlb_controller = true
[plugins."io.containerd.grpc.v1.cri".cni]
bin_dir = "${TOOLS.debian}/usr/lib/cni"
`;

const CNI_CONFIG = {
  cniVersion: "1.0.0",
  name: "pods",
  plugins: [{
    type: "bridge",
    bridge: "cni0",
    isDefaultGateway: true,
    hairpinMode: true,
    ipam: { type: "host-local", subnet: POD_NETWORK },
  }],
} as const;

const KUBELET_CONFIG = {
  apiVersion: "kubelet.config.k8s.io/v1beta1",
  kind: "KubeletConfiguration",
  containerRuntimeEndpoint: `unix://${SOCKET}`,
  authentication: { anonymous: { enabled: true }, webhook: { enabled: false } },
  authorization: { mode: "AlwaysAllow" },
  clusterDNS: [BOX_ADDRESS],
  clusterDomain: "cluster.local",
  resolvConf: "",
  oomScoreAdj: 0,
  enforceNodeAllocatable: [],
  failSwapOn: false,
  // The free space of the machine's disk must not remove images or pods.
  imageGCHighThresholdPercent: 100,
  evictionHard: { "memory.available": "1Mi" },
  // A changed ConfigMap reaches the pods after this time.
  syncFrequency: "15s",
  // Logs rotate as fast as the kubelet allows, and their files outlast a restart of a collector.
  containerLogMonitorInterval: "3s",
  containerLogMaxSize: "300Ki",
  containerLogMaxFiles: 60,
} as const;

/** All names below example.com, as in the manual, lead to the servers of the test. */
const COREFILE = `. {
  bind ${BOX_ADDRESS}
  template IN A example.com {
    answer "{{ .Name }} 60 IN A ${BOX_ADDRESS}"
  }
  template IN AAAA example.com
  kubernetes cluster.local {
    kubeconfig ${KUBECONFIG} box
  }
}
`;

export async function startKubernetes(): Promise<void> {
  if (existsSync(DIR)) return;
  await createCredentials();
  await startControlPlane();
  await startNode();
}

/** Copies an image from Docker to the node, in place of a push and a pull. */
export async function loadImage(image: string, name: string = image): Promise<void> {
  const ctr = `ctr --address ${SOCKET} --namespace k8s.io images`;
  await sh(`docker save ${image} | ${ctr} import -`);
  if (name !== image) await sh(`${ctr} tag --force ${qualify(image)} ${qualify(name)}`);
}

function qualify(image: string): string {
  return image.includes("/") ? image : `docker.io/library/${image}`;
}

export async function applyObjects(items: readonly object[]): Promise<void> {
  const input = JSON.stringify({ apiVersion: "v1", kind: "List", items });
  await sh("kubectl apply -f -", { input });
}

async function createCredentials(): Promise<void> {
  const token = crypto.randomUUID();
  await writeFile(`${DIR}/tokens.csv`, `${token},admin,admin,system:masters\n`);
  await sh(`openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=kubernetes \
      -addext subjectAltName=IP:${BOX_ADDRESS},IP:10.96.0.1 -keyout ${DIR}/api.key -out ${API_CERTIFICATE}
    kubectl config set-cluster box --server=https://${BOX_ADDRESS}:${API_PORT} \
      --certificate-authority=${API_CERTIFICATE}
    kubectl config set-credentials admin --token=${token}
    kubectl config set-context box --cluster=box --user=admin
    kubectl config use-context box`);
}

async function startControlPlane(): Promise<void> {
  await startDaemon("etcd", ["etcd", "--data-dir=/run/etcd"], "etcdctl endpoint health");
  await startDaemon("kube-apiserver", [
    "kube-apiserver",
    "--etcd-servers=http://127.0.0.1:2379",
    `--advertise-address=${BOX_ADDRESS}`,
    `--secure-port=${API_PORT}`,
    `--tls-cert-file=${API_CERTIFICATE}`,
    `--tls-private-key-file=${DIR}/api.key`,
    `--token-auth-file=${DIR}/tokens.csv`,
    "--authorization-mode=RBAC",
    "--service-cluster-ip-range=10.96.0.0/24",
    "--service-account-issuer=https://kubernetes.default.svc",
    `--service-account-key-file=${DIR}/api.key`,
    `--service-account-signing-key-file=${DIR}/api.key`,
  ], "kubectl get --raw /readyz");
  const flags = [`--kubeconfig=${KUBECONFIG}`, "--leader-elect=false"];
  await startDaemon(
    "kube-controller-manager",
    ["kube-controller-manager", ...flags, `--root-ca-file=${API_CERTIFICATE}`],
    "kubectl get serviceaccount default",
  );
  await startDaemon(
    "kube-scheduler",
    ["kube-scheduler", ...flags],
    "curl -fsk https://127.0.0.1:10259/healthz",
  );
}

async function startNode(): Promise<void> {
  await writeFile("/etc/cni/net.d/pods.conflist", JSON.stringify(CNI_CONFIG));
  // Docker has set the policy of this chain to DROP.
  await sh("iptables -A FORWARD -i cni0 -j ACCEPT; iptables -A FORWARD -o cni0 -j ACCEPT");
  await startDaemon("containerd", [
    "containerd",
    `--config=${await writeFile(`${DIR}/containerd.toml`, CONTAINERD_CONFIG)}`,
  ], `ctr --address ${SOCKET} version`);
  await sh("gcc -static -x c -o pause -", { cwd: DIR, input: PAUSE_SOURCE });
  await sh(`tar -cC ${DIR} pause | docker import -c 'ENTRYPOINT ["/pause"]' - ${PAUSE_IMAGE}`);
  await loadImage(PAUSE_IMAGE);
  await startDaemon("kubelet", [
    "kubelet",
    `--kubeconfig=${KUBECONFIG}`,
    `--config=${await writeFile(`${DIR}/kubelet.json`, JSON.stringify(KUBELET_CONFIG))}`,
    `--node-ip=${BOX_ADDRESS}`,
  ], "kubectl wait node/box --for=condition=Ready");
  await startDaemon("kube-proxy", [
    "kube-proxy",
    `--kubeconfig=${KUBECONFIG}`,
    `--cluster-cidr=${POD_NETWORK}`,
    "--conntrack-max-per-core=0",
    "--oom-score-adj=0",
  ], "curl -sk --max-time 2 https://10.96.0.1/livez");
  await startDaemon("coredns", [
    "coredns",
    `-conf=${await writeFile(`${DIR}/Corefile`, COREFILE)}`,
  ], "getent hosts kubernetes.default.svc.cluster.local");
}
