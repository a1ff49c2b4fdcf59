// The services that `new` writes, in both languages, on a cluster whose first node fails.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { loadPackageDefinition, Metadata, status as Code } from "@grpc/grpc-js";
import { loadSync } from "@grpc/proto-loader";
import { join } from "@std/path";
import { createProject } from "../../lib/app/cli/starters/project.ts";
import type { ProtoGrpcType } from "../../proto/gen/sink.ts";
import { ROOT } from "../../scripts/program.ts";
import { type ClusterNode, PROTOS, type TestCluster, withCluster } from "../support/cluster.ts";
import { GrpcClient } from "../support/grpc_client.ts";
import { needs, toolPath } from "../support/needs/mod.ts";
import { until } from "../support/until.ts";
import { applyManifest } from "./webhooks.ts";

const LANGUAGES = ["python", "typescript"] as const;
type Language = typeof LANGUAGES[number];

const { WriteBatch } = (loadPackageDefinition(
  loadSync("sink.proto", { keepCase: true, includeDirs: [join(ROOT, "proto")] }),
) as unknown as ProtoGrpcType).conveyor_etl.sink.SinkService.service;

type Running = AsyncDisposable & { readonly readOutput: () => Promise<string> };

async function startService(
  cluster: TestCluster,
  kind: "source" | "sink",
  language: Language,
): Promise<Running> {
  const name = `${kind}-${language}`;
  const dir = join(cluster.dir, name);
  await Deno.mkdir(dir);
  for (const [file, text] of createProject(kind, name, language).files) {
    await Deno.writeTextFile(join(dir, file), text);
  }
  const command = language === "python"
    ? `${toolPath("python-project/bin/python")} ${kind}.py`
    : `${Deno.execPath()} run -A ${kind}.ts`;
  const child = new Deno.Command("sh", {
    args: ["-c", `exec ${command} > output`],
    cwd: dir,
    env: { CONVEYOR_SERVER: cluster.nodes.map(({ addresses }) => addresses.grpc).join(",") },
  }).spawn();
  return {
    readOutput: () => Deno.readTextFile(join(dir, "output")).catch(() => ""),
    async [Symbol.asyncDispose](): Promise<void> {
      child.kill("SIGKILL");
      await child.status;
    },
  };
}

function manifestOf(language: Language): string {
  return JSON.stringify({
    apiVersion: "conveyor.etl/v1",
    kind: "Pipeline",
    metadata: { name: language },
    spec: { source: { service: `source-${language}` }, sink: { service: `sink-${language}` } },
  });
}

/** The ids that the sink has printed, without repeats. */
async function readIds(sink: Running): Promise<number[]> {
  const matches = (await sink.readOutput()).matchAll(/id.: ?(\d+),/g);
  return [...new Set(Array.from(matches, ([, id]) => Number(id)))];
}

async function waitForRecords(sink: Running, count: number): Promise<void> {
  await until(`${count} records`, async () => (await readIds(sink)).length >= count || undefined);
  const ids = await readIds(sink);
  assert.deepEqual(ids, ids.map((_, index) => index + 1));
}

async function checkServiceId(node: ClusterNode, language: Language, sink: Running): Promise<void> {
  const { endpoints: [found] } = await node.client.call(PROTOS.registry.GetServiceEndpoints, {
    service_name: `sink-${language}`,
  });
  using client = new GrpcClient(`127.0.0.1:${found!.endpoint!.port}`);
  const write = (note: string, serviceId?: string): Promise<unknown> => {
    const metadata = new Metadata();
    if (serviceId !== undefined) metadata.set("conveyor-service-id", serviceId);
    const records = [{ id: {}, payload: Buffer.from(JSON.stringify(note)) }];
    return client.call(WriteBatch, { batch: { records } }, metadata);
  };
  await assert.rejects(write("for another", "billing-1"), {
    code: Code.UNAVAILABLE,
    details: `this is service ${found!.service_id}, not billing-1`,
  });
  await write("with its id", found!.service_id);
  await write("in a list", `billing-1,${found!.service_id.replace("-", "%2D")}`);
  await write("without an id");
  const notes = (await sink.readOutput()).match(/for another|with its id|in a list|without an id/g);
  assert.deepEqual(notes, ["with its id", "in a list", "without an id"]);
}

export async function checkFailover(
  fail: (node: ClusterNode) => Promise<void> | void,
): Promise<void> {
  await needs("python-project");
  await withCluster({ env: { CONVEYOR_RECORDS__OWNER_TIMEOUT_SECS: "4" } }, async (cluster) => {
    await using stack = new AsyncDisposableStack();
    const sinks: Running[] = [];
    await applyManifest(cluster, LANGUAGES.map(manifestOf).join("\n---\n"));
    for (const language of LANGUAGES) {
      sinks.push(stack.use(await startService(cluster, "sink", language)));
      stack.use(await startService(cluster, "source", language));
    }
    for (const [index, sink] of sinks.entries()) {
      await waitForRecords(sink, 2);
      await checkServiceId(cluster.node(2), LANGUAGES[index]!, sink);
    }

    await fail(cluster.node(1));
    const failedAt = Date.now();
    const counts = await Promise.all(sinks.map(async (sink) => (await readIds(sink)).length));
    await until("each service sends a heartbeat to another node", async () => {
      const { services } = await cluster.node(2).client.call(PROTOS.registry.ListServices, {});
      const renewed = services.filter((it) => Number(it.last_heartbeat?.seconds) * 1e3 > failedAt);
      return renewed.length === 2 * LANGUAGES.length || undefined;
    }, { everyMs: 250 });
    for (const [index, sink] of sinks.entries()) await waitForRecords(sink, counts[index]! + 5);
  });
}
