// The deploy files protect a cluster, or say clearly that they don't.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { parseAllDocuments, parseDocument } from "yaml";
import { resolveConfig } from "../../lib/base/config/mod.ts";
import { resolvePod } from "../support/kubernetes.ts";
import { ROOT } from "../support/nodes.ts";

// deno-lint-ignore no-explicit-any -- manifests, whose shape other tests check
type Manifest = any;

function read(...path: string[]): string {
  return Deno.readTextFileSync(join(ROOT, "config", "deploy", ...path));
}

function manifests(file: string): Manifest[] {
  return parseAllDocuments(read("kubernetes", file)).map((document) => document.toJS());
}

Deno.test("the certificate of the nodes is valid for every address at which they are reached", () => {
  const certificates = manifests("certificates.yaml").filter(({ kind }) => kind === "Certificate");
  const node = certificates.find(({ metadata }) => metadata.name === "conveyor-node");
  const [set] = manifests("conveyor.yaml").filter(({ kind }) => kind === "StatefulSet");
  const { containers: [container], volumes } = set.spec.template.spec;
  const peers: string = container.args.find((arg: string) => arg.startsWith("--peers="));
  const hosts = peers.replace("--peers=", "").split(",").map((peer) => peer.split(":")[0]);
  assert.equal(hosts.length, set.spec.replicas);
  const services = manifests("conveyor.yaml").filter(({ kind, spec }) => {
    return kind === "Service" && spec.clusterIP !== "None";
  });
  for (const host of [...hosts, ...services.map(({ metadata }) => metadata.name), "localhost"]) {
    assert.ok(node.spec.dnsNames.includes(host), host);
  }
  assert.ok(node.spec.dnsNames.includes(resolvePod(1).env["CONVEYOR_CLUSTER__CERTIFICATE_NAME"]));
  assert.deepEqual(node.spec.usages.slice(1), ["server auth", "client auth"]);
  const mounted = volumes.find(({ name }: Manifest) => name === "tls");
  assert.equal(mounted.secret.secretName, node.spec.secretName);
});

Deno.test("pods use TLS and authentication, and their probes do too", () => {
  const [set] = manifests("conveyor.yaml").filter(({ kind }) => kind === "StatefulSet");
  const [container] = set.spec.template.spec.containers;
  const { args, env, files } = resolvePod(1);
  const resolution = resolveConfig({ args, env, readFile: (path) => files.get(path) });
  assert.equal(resolution.kind, "run", JSON.stringify(resolution));
  const { tls, security } = resolution.kind === "run" ? resolution.config : assert.fail();
  assert.ok(tls.grpc?.ca && tls.raft?.ca && tls.http?.ca && security.adminTokenFile);
  assert.deepEqual(security.openAddresses, []);
  const mounts = container.volumeMounts.map(({ mountPath }: Manifest) => mountPath);
  for (const path of [tls.grpc.cert, tls.grpc.key, tls.grpc.ca, security.adminTokenFile]) {
    assert.ok(mounts.includes(path.replace(/\/[^/]+$/, "")), path);
  }
  for (const probe of ["startupProbe", "livenessProbe", "readinessProbe"]) {
    assert.equal(container[probe].httpGet.scheme, "HTTPS");
  }
});

Deno.test("the compose file says that it is open, and is reached from its own machine only", () => {
  const { services } = parseDocument(read("compose.yaml"), { merge: true }).toJS();
  for (const { environment, ports = [] } of Object.values<Manifest>(services)) {
    assert.equal(environment.CONVEYOR_SECURITY__INSECURE, "true");
    for (const port of ports) assert.match(port, /^127\.0\.0\.1:/);
  }
});

Deno.test("the installation page runs this version of the image, open to its own machine only", () => {
  const [line = ""] =
    /^docker run .*/m.exec(Deno.readTextFileSync(join(ROOT, "docs/install.md"))) ?? [];
  const { version } = JSON.parse(Deno.readTextFileSync(join(ROOT, "deno.json")));
  assert.ok(line.endsWith(` conveyor-etl-router:${version} --node-id 1 --insecure`), line);
  assert.doesNotMatch(line, / -p (?!127\.0\.0\.1:)/);
});
