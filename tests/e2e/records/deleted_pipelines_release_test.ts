// The heap of a real node is searched for the names of deleted pipelines, so no map by name can be forgotten.

import { join } from "@std/path";
import { freeAddress } from "../../../scripts/ports.ts";
import { ROOT, sourceProgram } from "../../../scripts/program.ts";
import { findInHeap, type Retained } from "../../support/heap_snapshot.ts";
import { PROTOS } from "../../support/nodes.ts";
import { PostingNode, webService } from "../../support/posting_node.ts";
import { recordsOf, SourceStream } from "../../support/source_stream.ts";
import { until } from "../../support/until.ts";
import { createPipeline } from "../../support/user_pipelines.ts";
import { collectPayloads, UserService } from "../../support/user_services.ts";

const ROUNDS = 8;
/** Caches of the last value, such as the last match of a regular expression, can keep a few names. */
const MAX_KEPT = 3;
/** These have a limit of their own. */
const BOUNDED = ["AuditLog", "RateMeter", "StringPool", "Tombstones"];
const NAME = /doomed-[a-z]+-\d+/;

async function useAndDelete(posting: PostingNode, url: string, sink: UserService): Promise<void> {
  const { node, folder } = posting;
  const path = join(folder, "input.jsonl");
  await Deno.writeTextFile(path, '{"id": 1}\n');
  const names = (kind: string) => Array.from({ length: ROUNDS }, (_, i) => `doomed-${kind}-${i}`);
  const posted = {
    steps: [{ dedupe: { key: "record.json.id", within: "1h" } }],
    sink: { http: { url } },
  };
  const read = { source: { file: { path } }, sink: { http: { url } } };
  await posting.apply(Object.fromEntries([
    ...names("posted").map((name) => [name, posted]),
    ...names("read").map((name) => [name, read]),
  ]));
  for (const name of names("posted")) await posting.post(name, { id: 1 });
  for (const id of names("pushed")) {
    await createPipeline(node, { id, edges: [["shop", "sink"]], services: { sink } });
  }
  const stream = new SourceStream(node);
  stream.send({ records: recordsOf("shop", [1, 1], () => Uint8Array.of(1)) });
  await stream.end();
  const all = ["posted", "read", "pushed"].flatMap(names);
  for (const name of all) await posting.when(name, ({ ledger }) => ledger.delivered === 1);
  await posting.request("/metrics");
  await posting.request("/api/pipelines");
  await Promise.all(
    all.map((id) => node.call(PROTOS.admin.DeletePipeline, { pipeline_id: id, force: true })),
  );
}

Deno.test("a node keeps no trace of deleted pipelines", async () => {
  const inspector = freeAddress();
  // The bundle has no names of classes.
  const { command: [deno = "", run = "", ...rest], cwd } = sourceProgram(ROOT);
  const program = { command: [deno, run, `--inspect=${inspector}`, ...rest], cwd };
  await using target = webService(() => 200);
  using sink = await UserService.sink(collectPayloads(() => {}));
  await PostingNode.run({ program }, async (posting) => {
    await useAndDelete(posting, target.url, sink);
    await until("the series are gone", async () => {
      return !(await posting.request("/metrics")).text.includes("doomed") || undefined;
    });
    let traces: Retained[] = [];
    await until("the names are gone", async () => {
      traces = await findInHeap(inspector, NAME, BOUNDED);
      return new Set(traces.map(({ text }) => NAME.exec(text)?.[0])).size <= MAX_KEPT || undefined;
    }, { state: () => traces.map(({ text, path }) => [text, ...path].join(" < ")).join("\n") });
  });
});
