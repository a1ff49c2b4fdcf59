/** What differs between Docker and Kubernetes in the test of a collector. */
import { applyObjects } from "../platforms/kubernetes.ts";
import { sh, untilSh } from "../support/shell.ts";
import { WRITER_IMAGE } from "./writer.ts";

/** Every writer has this value in its environment. */
export const SECRET = "value-of-the-environment";

export type Writer = {
  readonly name: string;
  readonly lineCount: number;
  /** Options of Docker's logging driver. The kubelet has one setting for all pods. */
  readonly logOptions: readonly string[];
};

export type Runtime = {
  /** The section of the manual that starts the collector. */
  readonly heading: string;
  readonly logFolder: string;
  /** The text that long lines repeat. */
  readonly fill: string;
  /** Shell commands for the collector, in the folder of its files. `remove` keeps its data. */
  readonly collector: Readonly<Record<"create" | "remove" | "exec" | "logs", string>>;
  /** Returns the fields that name the writer in its documents. */
  startWriter(writer: Writer): Promise<object>;
  /** Returns a pattern for the folder of a writer's log. */
  findLogFolder(name: string): Promise<string>;
  removeWriter(name: string): Promise<void>;
};

/** These labels would conflict in OpenSearch if they became field names. */
const LABELS: readonly string[] = ["app=shop", "app.tier=web"];

export const DOCKER: Runtime = {
  heading: "Docker",
  logFolder: "/var/lib/docker/containers",
  // Docker itself destroys a character of several bytes where it splits a line.
  fill: '<0123456"89>.',
  collector: {
    create: "docker compose up --wait",
    remove: "docker compose down",
    exec: "docker compose exec collector",
    logs: "docker compose logs",
  },
  async startWriter({ name, lineCount, logOptions }) {
    const flags = [
      ...LABELS.map((label) => `--label ${label}`),
      // With `env`, Docker copies the variable into every entry of the log.
      ...["env=PASSWORD", ...logOptions].map((option) => `--log-opt ${option}`),
    ];
    const id = await sh(`docker run --detach --name ${name} --env PASSWORD=${SECRET} \
      ${flags.join(" ")} ${WRITER_IMAGE} '${this.fill}' ${lineCount}`);
    return { container: { name, id, image: WRITER_IMAGE, labels: LABELS } };
  },
  findLogFolder: (name) => sh(`dirname $(docker inspect --format '{{.LogPath}}' ${name})`),
  async removeWriter(name) {
    await sh(`docker stop ${name}; docker rm ${name}`);
  },
};

const KUBECTL = "kubectl -n conveyor-logs";

export const KUBERNETES: Runtime = {
  heading: "Kubernetes",
  logFolder: "/var/log/pods",
  fill: "0€2€4€6",
  collector: {
    create: `kubectl apply -k .; ${KUBECTL} rollout status daemonset/conveyor-logs`,
    remove: `${KUBECTL} delete daemonset/conveyor-logs --cascade=foreground --ignore-not-found`,
    exec: `${KUBECTL} exec daemonset/conveyor-logs --`,
    logs: `${KUBECTL} logs daemonset/conveyor-logs`,
  },
  async startWriter({ name, lineCount }) {
    const pod = `${name}-pod`;
    const container = {
      name,
      image: WRITER_IMAGE,
      args: [this.fill, `${lineCount}`],
      env: [{ name: "PASSWORD", value: SECRET }],
      securityContext: {
        runAsNonRoot: true,
        allowPrivilegeEscalation: false,
        capabilities: { drop: ["ALL"] },
        seccompProfile: { type: "RuntimeDefault" },
      },
    };
    const spec = { restartPolicy: "Never", containers: [container] };
    await applyObjects([{ apiVersion: "v1", kind: "Pod", metadata: { name: pod }, spec }]);
    await untilSh(`kubectl logs --tail=1 ${pod} | grep -c .`);
    const namespace = await sh(`kubectl get pod ${pod} -o jsonpath={.metadata.namespace}`);
    return { container: { name, labels: [] }, namespace, pod };
  },
  async findLogFolder(name) {
    const uid = await sh(`kubectl get pod ${name}-pod -o jsonpath={.metadata.uid}`);
    return `${this.logFolder}/*_${uid}/${name}`;
  },
  async removeWriter(name) {
    await sh(`kubectl delete pod ${name}-pod`);
  },
};
