// The settings in the deployment files result in the intended configuration.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { PodDisruptionBudget } from "kubernetes-models/policy/v1";
import { ConfigMap, Service } from "kubernetes-models/v1";
import { Deployment, StatefulSet } from "kubernetes-models/apps/v1";
import { parseDocument } from "yaml";
import { type Config, resolveConfig } from "../../lib/base/config/mod.ts";
import { type Manifest, parseManifests, resolvePod } from "../support/kubernetes.ts";
import { ROOT } from "../support/nodes.ts";

const DEPLOY = join(ROOT, "config", "deploy");
const IDS = [1, 2, 3];

function read(...path: string[]): string {
  return Deno.readTextFileSync(join(DEPLOY, ...path));
}

function configOf(
  args: readonly string[],
  env: Readonly<Record<string, string>>,
  files: ReadonlyMap<string, string> = new Map(),
): Config {
  const resolution = resolveConfig({ args, env, readFile: (path) => files.get(path) });
  assert.equal(resolution.kind, "run", JSON.stringify(resolution));
  return (resolution as Extract<typeof resolution, { kind: "run" }>).config;
}

/** Checks that the peers of each node are the advertised addresses of the others. */
function assertCluster(nodes: readonly Config["node"][]): void {
  const addresses = nodes.map(({ raftAddr, raftAdvertiseAddr }) =>
    (raftAdvertiseAddr ?? raftAddr).hostPort
  );
  for (const [i, { id, peers }] of nodes.entries()) {
    assert.equal(id, i + 1);
    assert.deepEqual(peers.map(({ hostPort }) => hostPort), addresses.filter((_, at) => at !== i));
  }
}

/** Reads the ENV instruction of the Containerfile. */
function imageEnv(): Record<string, string> {
  const [, text = ""] = /^ENV ((?:.*\\\n)*.*)$/m.exec(read("Containerfile")) ?? [];
  return Object.fromEntries(
    text.replaceAll("\\\n", " ").split(/\s+/).map((pair) => pair.split("=") as [string, string]),
  );
}

Deno.test("the image listens on all interfaces and stores its data in the volume", () => {
  const { node, http } = configOf(["--node-id", "1", "--insecure"], imageEnv());
  assert.deepEqual(
    [node.listenAddr.hostPort, node.raftAddr.hostPort, http.listenAddr?.hostPort, node.dataDir],
    ["0.0.0.0:50051", "0.0.0.0:50052", "0.0.0.0:9090", "/data/node"],
  );
  assert.match(read("Containerfile"), /^EXPOSE 50051 50052 9090$/m);
});

const KINDS = { ConfigMap, PodDisruptionBudget, Service, StatefulSet };

function manifest(kind: string, name = "conveyor"): Manifest {
  return parseManifests().find((one) => one.kind === kind && one.metadata.name === name);
}

Deno.test("the Kubernetes manifests match the published schemas", () => {
  assert.equal(parseManifests().length, 6);
  for (const one of parseManifests()) {
    const Model = KINDS[one.kind as keyof typeof KINDS] as new (data: Manifest) => {
      validate(): void;
    };
    new Model(one).validate();
    assert.throws(() => new Model({ ...one, spec: [], data: [] }).validate());
  }
});

function podConfig(ordinal: number): Config {
  const { args, env, files } = resolvePod(ordinal);
  return configOf(args, { ...imageEnv(), ...env }, files);
}

Deno.test("the pods form one cluster and store their data in volumes", () => {
  const { spec } = manifest("StatefulSet");
  assert.deepEqual([spec.ordinals.start, spec.replicas], [1, IDS.length]);
  const configs = IDS.map(podConfig);
  assertCluster(configs.map(({ node }) => node));
  const [container] = spec.template.spec.containers;
  const [mount] = container.volumeMounts;
  assert.ok(configs.every(({ node }) => node.dataDir.startsWith(`${mount.mountPath}/`)));
  assert.equal(spec.volumeClaimTemplates[0].metadata.name, mount.name);
});

Deno.test("services, probes and the disruption budget select the pods and their ports", () => {
  const { spec } = manifest("StatefulSet");
  const [container] = spec.template.spec.containers;
  const { node, http } = podConfig(1);
  const ports = Object.fromEntries(
    container.ports.map(({ name, containerPort }: Manifest) => [name, containerPort]),
  );
  assert.deepEqual(ports, {
    grpc: node.listenAddr.port,
    raft: node.raftAddr.port,
    http: http.listenAddr?.port,
  });
  for (const probe of ["startupProbe", "livenessProbe", "readinessProbe"]) {
    const { path, port } = container[probe].httpGet;
    assert.deepEqual([path, port], [
      probe === "readinessProbe" ? "/readyz?copies=whole" : "/livez",
      "http",
    ]);
  }
  const { labels } = spec.template.metadata;
  const budget = manifest("PodDisruptionBudget").spec;
  for (const selector of [spec.selector.matchLabels, budget.selector.matchLabels]) {
    assert.deepEqual(selector, labels);
  }
  assert.equal(budget.maxUnavailable, 1);
  const headless = manifest("Service", spec.serviceName).spec;
  assert.deepEqual([headless.clusterIP, headless.publishNotReadyAddresses], ["None", true]);
  const web = manifest("Service", "conveyor-http").spec;
  assert.deepEqual([web.ports[0].targetPort, web.sessionAffinity], ["http", "ClientIP"]);
  for (const { selector, ports } of [headless, manifest("Service").spec, web]) {
    assert.deepEqual(selector, labels);
    for (const { port, targetPort } of ports) {
      assert.equal(
        port,
        container.ports.find(({ name }: Manifest) => name === targetPort).containerPort,
      );
    }
  }
});

Deno.test("the pods of workers have the credentials and protections of voters, and another label", () => {
  const [workers] = parseManifests(read("kubernetes", "workers.yaml"));
  new Deployment(workers).validate();
  const { args, env } = resolvePod(7, [workers]);
  const worker = configOf(args, { ...imageEnv(), ...env });
  const voter = podConfig(1);
  assert.deepEqual([worker.node.id, worker.node.raftAdvertiseAddr?.host], [
    undefined,
    "10.244.0.7",
  ]);
  assert.deepEqual([worker.tls, worker.cluster], [voter.tls, voter.cluster]);
  assert.equal(worker.security.adminTokenFile, voter.security.adminTokenFile);
  const { metadata, spec } = workers.spec.template;
  const { template } = manifest("StatefulSet").spec;
  for (const field of ["image", "envFrom", "ports", "securityContext"]) {
    assert.deepEqual(spec.containers[0][field], template.spec.containers[0][field]);
  }
  const label = "app.kubernetes.io/name";
  assert.notEqual(metadata.labels[label], template.metadata.labels[label]);
});

Deno.test("the kustomizations and the restore use the image and the claim of the voters", () => {
  const { template, volumeClaimTemplates } = manifest("StatefulSet").spec;
  for (const folder of ["kubernetes", "kubernetes/restore"]) {
    const [{ images: [{ name, newTag }] }] = parseManifests(read(folder, "kustomization.yaml"));
    assert.equal(`${name}:${newTag}`, template.spec.containers[0].image);
  }
  const [claim] = parseManifests(read("kubernetes", "restore", "restore.yaml"));
  assert.deepEqual(claim.spec, volumeClaimTemplates[0].spec);
});

Deno.test("the compose file defines a cluster of three nodes with volumes and ports", () => {
  const { services, volumes } = parseDocument(read("compose.yaml"), { merge: true }).toJS();
  const nodes = IDS.map((id) => {
    const service = services[`node-${id}`];
    assert.equal(service.hostname, `node-${id}`);
    assert.deepEqual(service.volumes, [`node-${id}:/data`]);
    assert.ok(`node-${id}` in volumes);
    assert.match(service.ports[0], /^127\.0\.0\.1:500[567]1:50051$/);
    assert.equal(service.ports[1], `127.0.0.1:${9089 + id}:9090`);
    assert.deepEqual(service.healthcheck.test, ["CMD", "/conveyor-etl-router", "health"]);
    return configOf([], { ...imageEnv(), ...service.environment }).node;
  });
  assertCluster(nodes);
  for (const name of IDS.map((id) => `worker-${id}`)) {
    const { command, environment, profiles } = services[name];
    const { node } = configOf(command, { ...imageEnv(), ...environment });
    assert.deepEqual([node.id, node.raftAdvertiseAddr?.host], [undefined, name]);
    assert.deepEqual(profiles, ["workers"]);
  }
  assert.equal(Object.keys(services).length, 2 * IDS.length);
});

const UNIT = "conveyor-etl-router.service";

Deno.test("the example settings of the systemd unit are valid and use its state directory", () => {
  const text = read("systemd", UNIT);
  const example = [...text.matchAll(/^# {3}(CONVEYOR_\w+)=(.*)$/gm)].map(([, name, value]) =>
    [name, value] as [string, string]
  );
  const own = [...text.matchAll(/^Environment=(\w+)=(.*)$/gm)].map(([, name, value]) =>
    [name, value] as [string, string]
  );
  const { node } = configOf([], Object.fromEntries([...example, ...own]));
  assert.deepEqual([node.id, node.peers.length], [1, 2]);
  assert.match(text, /^StateDirectory=conveyor$/m);
  assert.equal(node.dataDir, "/var/lib/conveyor/node");
});

Deno.test("the unit of workers has the protections of the voter's unit", () => {
  const protections = (unit: string) => /^UMask=.*/ms.exec(read("systemd", unit))![0];
  assert.equal(protections("conveyor-etl-router-worker@.service"), protections(UNIT));
});
