// Many pipelines that each fit, on one node in a small cgroup.

import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import { MIB } from "../../lib/base/mod.ts";
import type { PipelineSummary } from "../../lib/api/http/api/contract.ts";
import { MemoryCgroup } from "./memory_cgroup.ts";
import { needs } from "./needs/mod.ts";
import { PROTOS } from "./nodes.ts";
import { PostingNode } from "./posting_node.ts";
import { registerRequest } from "./requests.ts";
import { until } from "./until.ts";

export type Crowd = {
  /** The number of records that each pipeline delivers. */
  readonly recordCount: number;
  /** Returns the fields of the pipeline with this name. */
  specOf(name: string): object;
  /** Runs once the pipelines are applied. */
  feed?(names: readonly string[]): Promise<void>;
};

export type MakeCrowd = (node: PostingNode, stack: AsyncDisposableStack) => Promise<Crowd> | Crowd;

function serve(stack: AsyncDisposableStack, handler: Deno.ServeHandler<Deno.NetAddr>): string {
  const abort = new AbortController();
  const options = { hostname: "127.0.0.1", port: 0, signal: abort.signal, onListen() {} };
  const server = Deno.serve(options, handler);
  stack.defer(() => abort.abort());
  return `http://127.0.0.1:${server.addr.port}`;
}

/** An API whose pages have 24 MB each. */
export function largePages(form: "plain" | "chunked" | "gzip", pageCount = 1): MakeCrowd {
  return ({ folder }, stack) => {
    const pages = Array.from({ length: pageCount }, (_, page) => {
      const text = "x".repeat(12_000);
      const items = Array.from({ length: 2_000 }, (_, i) => ({ id: page * 2_000 + i, text }));
      const next = page + 1 < pageCount ? `/?cursor=of-the-following-page&page=${page + 1}` : null;
      const bytes = new TextEncoder().encode(JSON.stringify({ items, next }));
      return form === "gzip" ? gzipSync(bytes) : bytes;
    });
    const url = serve(stack, (request) => {
      const page = pages[Number(new URL(request.url).searchParams.get("page"))]!;
      const headers: HeadersInit = form === "gzip" ? { "content-encoding": "gzip" } : {};
      const parts = function* () {
        for (let at = 0; at < page.length; at += 65_536) yield page.subarray(at, at + 65_536);
      };
      return new Response(form === "chunked" ? ReadableStream.from(parts()) : page, { headers });
    });
    return {
      recordCount: 2_000 * pageCount,
      specOf: (name) => ({
        source: { poll: { url, items: "items", next: "next", interval: "1h" } },
        steps: [{ keep: ["id"] }],
        sink: { file: `${folder}/${name}.out.jsonl` },
      }),
    };
  };
}

/** A file with three lines of 3.9 MB. */
export async function longLines({ folder }: PostingNode): Promise<Crowd> {
  const text = "x".repeat(3_900_000);
  const lines = [1, 2, 3].map((id) => `${JSON.stringify({ id, text })}\n`);
  await Deno.writeTextFile(`${folder}/in.jsonl`, lines.join(""));
  return {
    recordCount: 3,
    specOf: (name) => ({
      source: { file: `${folder}/in.jsonl` },
      steps: [{ set: { copy: "record.json.text" } }, { keep: ["id"] }],
      sink: { file: `${folder}/${name}.out.jsonl` },
    }),
  };
}

/** A post of 50 KB that `split` makes 27 MB of, while the sink is down. A healthy pipeline of that kind passes them. */
export function growingPosts(node: PostingNode, stack: AsyncDisposableStack): Crowd {
  let isUp = false;
  const url = serve(stack, async (request) => {
    await request.body?.pipeTo(new WritableStream()).catch(() => {});
    return new Response(null, { status: isUp || request.url.endsWith("/healthy") ? 200 : 503 });
  });
  const items = Array.from({ length: 900 }, (_, id) => ({ id }));
  const post = { note: "x".repeat(30_000), items };
  const specOf = (name: string) => ({
    steps: [{ split: { field: "items", set: { note: "record.json.note" } } }],
    sink: { http: { url: `${url}/${name}`, batch: "lines" } },
  });
  return {
    recordCount: 1,
    specOf,
    async feed(names) {
      for (const name of names) await node.post(name, post);
      await node.apply({ healthy: specOf("healthy") });
      await node.post("healthy", post);
      await whenAll(node, ["healthy"], hasDelivered(node, 1));
      await whenAll(node, names, ({ blocked }) => blocked !== null);
      isUp = true;
    },
  };
}

type IsDone = (pipeline: PipelineSummary) => boolean | Promise<boolean>;

function hasDelivered(node: PostingNode, count: number): IsDone {
  return async ({ id, backlog, last_record_at }) => {
    if (backlog > 0 || last_record_at === null) return false;
    const { ledger } = await node.when(id, () => true);
    assert.equal(ledger.dead, 0);
    return ledger.delivered === count;
  };
}

/** The registry has to answer all the time. */
async function whenAll(
  node: PostingNode,
  names: readonly string[],
  isDone: IsDone,
): Promise<void> {
  const left = new Set(names);
  // Each pipeline that gets there starts the time limit again.
  while (left.size > 0) {
    let state = "";
    let begunCount = 0;
    await until("another pipeline gets on", async () => {
      const { status, text } = await node.request("/api/pipelines");
      assert.equal(status, 200, text);
      const listed: PipelineSummary[] = JSON.parse(text).pipelines;
      const open = listed.filter(({ id }) => left.has(id));
      state = JSON.stringify(open[0]);
      begunCount = listed.filter((it) => (it.last_record_at ?? it.blocked) !== null).length;
      await checkRegistry(node);
      const before = left.size;
      for (const pipeline of open) if (await isDone(pipeline)) left.delete(pipeline.id);
      return left.size < before || undefined;
    }, { everyMs: 250, progress: () => begunCount, state: () => state });
  }
}

async function checkRegistry({ node }: PostingNode): Promise<void> {
  const { registration_id } = await node.register(registerRequest("probe"));
  const heartbeats = node.bidi(PROTOS.registry.Heartbeat);
  heartbeats.stream.write({ service_id: "probe", registration_id });
  assert.equal((await heartbeats.first(1))[0]?.acknowledged, true);
  heartbeats.stream.end();
  await heartbeats.ended;
}

/** Checks that all pipelines finish, and that the node answers meanwhile. */
export async function runCrowd(count: number, makeCrowd: MakeCrowd): Promise<void> {
  await needs("cgroups");
  const group = await MemoryCgroup.make(512 * MIB);
  await PostingNode.run({ commandPrefix: group.under }, async (node) => {
    await using stack = new AsyncDisposableStack();
    const { recordCount, specOf, feed } = await makeCrowd(node, stack);
    const names = Array.from({ length: count }, (_, i) => `p${i}`);
    await node.apply(Object.fromEntries(names.map((name) => [name, specOf(name)])));
    await feed?.(names);
    await whenAll(node, names, hasDelivered(node, recordCount));
  }).finally(() => group.remove());
}
