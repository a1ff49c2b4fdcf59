// For each language, a source, a transform and a sink from `new` form a pipeline on three secure nodes.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { join } from "@std/path";
import type { Language } from "../../../lib/app/cli/flags.ts";
import type { StepKind } from "../../../lib/app/cli/starters/project.ts";
import { tlsChannel } from "../../../lib/base/credentials/channel.ts";
import type { RegisteredService__Output } from "../../../proto/gen/conveyor_etl/registry/RegisteredService.ts";
import { clientSecurity, TestAuthority } from "../../support/certificates.ts";
import { PROTOS, withNodes } from "../../support/cluster.ts";
import { GrpcClient } from "../../support/grpc_client.ts";
import { needs } from "../../support/needs/mod.ts";
import { until } from "../../support/until.ts";
import { checkServiceId, checkSink, checkTransform, HEALTH_CHECK } from "./calls.ts";
import { TOOLCHAINS } from "./languages.ts";
import { Project } from "./project.ts";
import { KINDS, SecureCluster } from "./secure_cluster.ts";

/** The changed transform and sink fail for these orders. */
const FAILING_IDS = [55, 77];

type Stage = { readonly secure: SecureCluster; readonly projects: readonly Project[] };
type Fault = (stage: Stage) => Promise<void>;

function ofKind({ projects }: Stage, ...kinds: readonly StepKind[]): Project[] {
  return projects.filter(({ kind }) => kinds.includes(kind));
}

function manifestOf(language: Language): object {
  const [sink, transform, source] = KINDS.map((kind) => ({ service: `My-${language}-${kind}` }));
  return {
    apiVersion: "conveyor.etl/v1",
    kind: "Pipeline",
    metadata: { name: language },
    // With an order, a sink gets the records behind a failed one a second time.
    spec: {
      source,
      steps: [{ ...transform, ordering: "none" }],
      sink: { ...sink, ordering: "none" },
    },
  };
}

async function listServices({ secure }: Stage): Promise<RegisteredService__Output[]> {
  return (await secure.call(PROTOS.registry.ListServices, { include_unhealthy: true })).services;
}

async function waitForRegistrations(stage: Stage): Promise<void> {
  const isComplete = async () => (await listServices(stage)).length === stage.projects.length;
  await until("all services register", async () => await isComplete() || undefined, {
    everyMs: 200,
  });
}

async function start(stage: Stage, projects: readonly Project[]): Promise<void> {
  const leader = await stage.secure.leader();
  for (const project of projects) project.start(stage.secure.serviceEnv(project.kind, leader));
  await waitForRegistrations(stage);
}

/** The ids of the source's orders in the sink's output, sorted and with repeats. */
function readIds(sink: Project): number[] {
  const lines = sink.read("output").split("\n").slice(0, -1);
  const orders = lines.map((line) => JSON.parse(line)).filter(({ id }) => id > 0);
  for (const { id, gross } of orders) assert.equal(Math.round(gross * 100), id * 7 % 100 * 119);
  return orders.map(({ id }) => id).sort((a, b) => a - b);
}

/** Waits until each sink has all orders up to `count` after its last one. */
async function waitForOrders(stage: Stage, count: number, repeats: "none" | "any"): Promise<void> {
  await Promise.all(
    ofKind(stage, "sink").map(async (sink) => {
      const last = (readIds(sink).at(-1) ?? 0) + count;
      const expected = Array.from({ length: last }, (_, index) => index + 1)
        .filter((id) => !FAILING_IDS.includes(id));
      const findMissing = () => [...new Set(expected).difference(new Set(readIds(sink)))];
      await until(`orders at ${sink.name}`, () => findMissing().length === 0 || undefined, {
        everyMs: 200,
        state: () => `missing: ${findMissing().slice(0, 20)}`,
      });
      if (repeats === "any") return;
      assert.deepEqual(readIds(sink).filter((id) => id <= last), expected, sink.name);
    }),
  );
}

async function deregister(
  stage: Stage,
  projects: readonly Project[],
  graceful: boolean,
): Promise<void> {
  for (const { identity } of await listServices(stage)) {
    if (!projects.some(({ name }) => name === identity!.name)) continue;
    const request = { service_id: identity!.service_id, graceful };
    await stage.secure.call(PROTOS.registry.Deregister, request);
  }
}

async function checkCalls(stage: Stage): Promise<void> {
  const { clientFiles, cluster } = stage.secure;
  const stranger = await (await TestAuthority.create(join(cluster.dir, "other"))).client("client");
  const untrusted = [
    tlsChannel("127.0.0.1", { ca: Buffer.from(await Deno.readFile(clientFiles.ca)) }),
    clientSecurity("127.0.0.1", { ...stranger, ca: clientFiles.ca }),
  ];
  for (const { identity, endpoint } of await listServices(stage)) {
    const project = stage.projects.find(({ name }) => name === identity!.name)!;
    const address = `127.0.0.1:${endpoint!.port}`;
    const security = clientSecurity("127.0.0.1", clientFiles);
    const options = { ...security.options, "grpc.max_receive_message_length": -1 };
    using client = new GrpcClient(address, { ...security, options });
    assert.equal(await client.call(HEALTH_CHECK, null), "0801");
    if (project.kind === "source") continue;
    await checkServiceId(client, project, identity!.service_id);
    await (project.kind === "sink" ? checkSink(client, project) : checkTransform(client));
    for (const other of untrusted) {
      using refused = new GrpcClient(address, other);
      await assert.rejects(refused.call(HEALTH_CHECK, null), `${project.name} accepts a stranger`);
    }
  }
}

async function checkDeadLetters({ secure }: Stage, language: Language): Promise<void> {
  const letters = await until("two dead letters", async () => {
    const { records } = await secure.call(PROTOS.admin.ListDeadRecords, { pipeline_id: language });
    return records.length >= FAILING_IDS.length ? records : undefined;
  }, { everyMs: 200 });
  const ids = letters.map(({ record }) => Number(record!.id!.sequence_number));
  assert.deepEqual(ids.sort(), FAILING_IDS);
  for (const { error } of letters) assert.match(error, /bad order/);
}

/** Sinks and sources get SIGTERM, and transforms a `DrainCommand`, while records flow. */
async function checkDrains(stage: Stage): Promise<void> {
  const signalled = ofKind(stage, "sink", "source");
  await Promise.all(signalled.map((project) => project.stop()));
  assert.equal((await listServices(stage)).length, stage.projects.length - signalled.length);
  await start(stage, signalled);
  const drained = ofKind(stage, "transform");
  await deregister(stage, drained, true);
  for (const project of drained) assert.equal(await project.waitForExit(), 0);
  await start(stage, drained);
  await waitForOrders(stage, 50, "none");
}

async function checkWrongToken(stage: Stage): Promise<void> {
  const { secure } = stage;
  await Promise.all(
    ofKind(stage, "sink").map(async (sink) => {
      sink.start({
        ...secure.serviceEnv("sink", secure.contact),
        CONVEYOR_TOKEN_FILE: "",
        CONVEYOR_TOKEN: "wrong",
      });
      assert.equal(await sink.waitForExit(), 1);
      assert.match(sink.read("log"), /the router refuses the registration: .*token/);
    }),
  );
}

/** Waits until every service has sent a heartbeat, and more records have arrived. */
async function waitForRecovery(stage: Stage): Promise<void> {
  const since = Date.now() / 1_000;
  await until("a heartbeat of each service", async () => {
    const renewed = (await listServices(stage))
      .filter(({ last_heartbeat }) => Number(last_heartbeat?.seconds) > since);
    return renewed.length === stage.projects.length || undefined;
  }, { everyMs: 250 });
  await waitForOrders(stage, 100, "any");
}

export async function killLeader(stage: Stage): Promise<void> {
  const { secure } = stage;
  const leader = await secure.leader();
  secure.contact = secure.cluster.others(leader)[0]!;
  await leader.kill();
  await waitForRecovery(stage);
}

/** Each node hangs in turn, so every service loses the one that it uses. */
export async function pauseNodes(stage: Stage): Promise<void> {
  const { secure } = stage;
  for (const node of secure.cluster.nodes) {
    secure.contact = secure.cluster.others(node)[0]!;
    node.pause();
    await waitForRecovery(stage);
    node.resume();
  }
}

export async function restartAll(stage: Stage): Promise<void> {
  await Promise.all(stage.secure.cluster.nodes.map((node) => node.kill()));
  await stage.secure.startNodes();
  await waitForRecovery(stage);
}

/** The sinks start with a certificate that the nodes refuse, and get a valid one while they run. */
export async function renewCertificates(stage: Stage): Promise<void> {
  const { cluster, clientFiles, contact } = stage.secure;
  const { cert, key } = await (await TestAuthority.create(join(cluster.dir, "old"))).client(
    "client",
  );
  const env = {
    ...stage.secure.serviceEnv("sink", contact),
    CONVEYOR_TLS__CERT: cert,
    CONVEYOR_TLS__KEY: key,
  };
  await Promise.all(
    ofKind(stage, "sink").map(async (sink) => {
      await sink.stop();
      const start = sink.read("log").length;
      sink.start(env);
      await until(
        `${sink.name} is refused`,
        () => sink.read("log").includes("trying the next node", start) || undefined,
      );
    }),
  );
  await Deno.copyFile(clientFiles.cert, cert);
  await Deno.copyFile(clientFiles.key, key);
  await waitForRecovery(stage);
}

async function play(
  stage: Stage,
  languages: readonly Language[],
  faults: readonly Fault[],
): Promise<void> {
  const { secure, projects } = stage;
  await checkWrongToken(stage);
  await start(stage, projects);
  // Without a pipeline, a node rejects the records. The sources must not skip them.
  const isRejected = (source: Project): boolean => source.read("log").includes("record 1: ");
  await until("rejections", () => ofKind(stage, "source").every(isRejected) || undefined);
  await secure.apply(languages.map(manifestOf));
  await waitForOrders(stage, 2, "none");

  // The sources stop first, so that only the changed functions get the failing orders.
  await Promise.all(ofKind(stage, "source").map((project) => project.stop()));
  await Promise.all(ofKind(stage, "transform", "sink").map((project) => project.stop()));
  for (const project of projects) await project.edit();
  await start(stage, projects);
  await waitForOrders(stage, 100, "none");
  for (const language of languages) await checkDeadLetters(stage, language);
  await checkCalls(stage);
  await checkDrains(stage);

  await secure.replaceTokens();
  await deregister(stage, projects, false);
  await waitForRegistrations(stage);
  for (const fault of faults) await fault(stage);
}

export async function runScenario(
  languages: readonly Language[],
  faults: readonly Fault[],
): Promise<void> {
  await needs(...languages.flatMap((language) => TOOLCHAINS[language].need ?? []));
  await withNodes({ env: { CONVEYOR_RECORDS__OWNER_TIMEOUT_SECS: "4" } }, async (cluster) => {
    await using stack = new AsyncDisposableStack();
    const projects = languages.flatMap((language) =>
      KINDS.map((kind) => stack.use(new Project(language, kind, cluster.dir)))
    );
    for (const project of projects) await project.create();
    const stage = { secure: await SecureCluster.start(cluster), projects };
    await play(stage, languages, faults).catch((error: Error) => {
      const logs = projects.map((it) => `--- ${it.name}\n${it.read("log").slice(-1_500)}`);
      throw new Error(`${error.stack}\n${logs.join("\n")}`, { cause: error });
    });
  });
}
