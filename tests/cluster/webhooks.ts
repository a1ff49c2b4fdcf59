// A pipeline from an `http` source to an `http` sink, as a user sets it up.

import assert from "node:assert/strict";
import { join } from "@std/path";
import type { Pipeline } from "../../lib/api/http/api/contract.ts";
import type { ClusterNode, TestCluster } from "../support/cluster.ts";
import { runProgram } from "../support/nodes.ts";
import { retry, until } from "../support/until.ts";

/** Collects the field `n` of JSON records, by the path of the request. */
export class Receiver implements AsyncDisposable {
  /** 503 is an outage; with 400, records that contain "bad" become dead letters. */
  status = 503;
  /** A request with a higher number finds an outage. */
  limit = Infinity;
  /** If set, a request without this header gets 401. */
  authorization: string | undefined;
  readonly #numbers = new Map<string, number[]>();
  readonly #server: Deno.HttpServer<Deno.NetAddr>;

  constructor(hostname = "127.0.0.1") {
    this.#server = Deno.serve({ hostname, port: 0, onListen: () => {} }, (it) => this.#answer(it));
  }

  async #answer(request: Request): Promise<Response> {
    const text = await request.text();
    const given = request.headers.get("authorization");
    if (given !== (this.authorization ?? given)) return new Response(null, { status: 401 });
    const status = this.status === 400 && !text.includes("bad") ? 200 : this.status;
    const records: { n: number }[] = status === 200 ? JSON.parse(text || "[]") : [];
    if (records.some(({ n }) => n > this.limit)) return new Response(null, { status: 503 });
    this.numbers(new URL(request.url).pathname.slice(1)).push(...records.map(({ n }) => n));
    return new Response(null, { status });
  }

  url(name: string): string {
    const { hostname, port } = this.#server.addr;
    return `http://${hostname}:${port}/${name}`;
  }

  numbers(name: string): number[] {
    const numbers = this.#numbers.get(name) ?? [];
    this.#numbers.set(name, numbers);
    return numbers;
  }

  /** Waits for the records 1 to `last`, and checks that they first arrived in order. */
  async expect(name: string, last: number): Promise<void> {
    const arrived = () => [...new Set(this.numbers(name))];
    await until(`${last} records of ${name}`, () => arrived().length >= last || undefined, {
      state: () => `${arrived().length} have arrived`,
    });
    assert.deepEqual(arrived(), range(1, last));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#server.shutdown();
  }
}

export function range(from: number, to: number): number[] {
  return Array.from({ length: to - from + 1 }, (_, i) => from + i);
}

export function cli(node: ClusterNode, ...args: string[]): ReturnType<typeof runProgram> {
  return runProgram([...args, "--server", node.addresses.grpc]);
}

/** Repeats a command that fails, as it can during an election. */
export function retryCli(node: ClusterNode, ...args: string[]): Promise<void> {
  return retry(args.join(" "), async () => {
    const { code, stdout, stderr } = await cli(node, ...args);
    assert.equal(code, 0, stdout + stderr);
  });
}

export async function applyManifest(cluster: TestCluster, manifest: string): Promise<void> {
  const path = join(cluster.dir, "pipelines.yaml");
  await Deno.writeTextFile(path, manifest);
  await retryCli(cluster.node(1), "apply", "-f", path);
}

/** Applies a pipeline for each source, with the receiver as its sink. The source `shop` pushes by gRPC. */
export function applyPipelines(
  cluster: TestCluster,
  receiver: Receiver,
  sources: Readonly<Record<string, string>>,
): Promise<void> {
  const manifests = Object.entries(sources).map(([name, source]) =>
    `apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: ${name} }
spec:
  source: ${source}
  sink: { http: { url: "${receiver.url(name)}", batch: json } }
`
  );
  const shop = `apiVersion: conveyor.etl/v1
kind: Source
metadata: { name: shop }
spec: { grpc: { endpoint: "${new URL(receiver.url("")).host}" } }
`;
  return applyManifest(cluster, [shop, ...manifests].join("---\n"));
}

export async function request(
  node: Pick<ClusterNode, "process">,
  path: string,
  init?: RequestInit,
): Promise<{ readonly status: number; readonly text: string }> {
  const { http } = await node.process.event("serving");
  const response = await fetch(`http://${http}${path}`, init);
  return { status: response.status, text: await response.text() };
}

/** Posts record `n` with a key of its own. Waits until the node serves the path. */
export function tryPost(
  node: Pick<ClusterNode, "process">,
  n: number,
  { name = "hooks", note = "" } = {},
): ReturnType<typeof request> {
  const headers = { "idempotency-key": `key ${n}` };
  const init = { method: "POST", headers, body: JSON.stringify({ n, note }) };
  return until("the source runs", async () => {
    const response = await request(node, `/push/${name}`, init);
    return response.status === 404 || /has not started|is starting/.test(response.text)
      ? undefined
      : response;
  });
}

export async function post(...args: Parameters<typeof tryPost>): Promise<unknown> {
  const { status, text } = await tryPost(...args);
  assert.equal(status, 200, text);
  return JSON.parse(text);
}

/** Waits until the HTTP API shows the pipeline as expected. */
export function pipelineWhen(
  node: ClusterNode,
  name: string,
  isExpected: (pipeline: Pipeline) => boolean,
): Promise<Pipeline> {
  let last = "";
  return until(`${name}: ${isExpected}`, async () => {
    const { status, text } = await request(node, `/api/pipelines/${name}`);
    last = text;
    const pipeline: Pipeline | undefined = status === 200 ? JSON.parse(text) : undefined;
    return pipeline && isExpected(pipeline) ? pipeline : undefined;
  }, { everyMs: 100, state: () => last });
}

/** Waits until no record waits. The counts omit a node that answers late, so only `gone` may be missing. */
export function whenFinished(
  node: ClusterNode,
  name: string,
  gone?: ClusterNode,
): Promise<Pipeline> {
  return pipelineWhen(
    node,
    name,
    (it) => it.ledger.waiting === 0 && it.unreachable_nodes.every((id) => id === gone?.id),
  );
}

export async function destroy(node: ClusterNode): Promise<void> {
  await node.kill();
  await Deno.remove(node.dataDir, { recursive: true });
}

/** Repeats the command while the others elect a leader. */
export function remove(via: ClusterNode, { id }: ClusterNode, ...flags: string[]): Promise<void> {
  return retry(`node ${id} is removed`, async () => {
    const { code, stderr } = await cli(via, "cluster", "remove", `${id}`, ...flags);
    assert.ok(code === 0 || /is not a member/.test(stderr), stderr);
  });
}
