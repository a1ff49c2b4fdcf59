import { existsSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { join } from "@std/path";
import { countLines } from "./file_job.ts";
import {
  expectCount,
  type Job,
  keptOf,
  orderOf,
  type Run,
  runNode,
  STEPS,
  writeLines,
} from "./job.ts";

/** Pieces end within a line. With a pause of 1 ms, the writer is faster than the node. */
const PIECE_BYTES = 256 * 1_024;

export const followJob: Job = {
  name: "follow",
  title: "the job `file` on a log that grows meanwhile, beside loading the complete file",
  records: 1_000_000,
  async prepare(dir, count) {
    const input = join(dir, "in.jsonl");
    const log = join(dir, "growing.jsonl");
    const output = join(dir, "out.jsonl");
    await writeLines(input, count, (id) => JSON.stringify(orderOf(id)));
    const read = async (file: object): Promise<Run> => {
      const run = await runNode(
        dir,
        { source: { file }, steps: STEPS, sink: { file: output } },
        count,
      );
      expectCount("conveyor", await countLines(output), keptOf(count));
      await Deno.remove(output);
      return run;
    };
    const follow = async (): Promise<Run> => {
      const [run] = await Promise.all([
        read({ path: log, follow: true }),
        grow(input, log, output),
      ]);
      await Deno.remove(log);
      return run;
    };
    const runs = new Map([["conveyor", follow], ["loading", () => read({ path: input })]]);
    return { runs, [Symbol.asyncDispose]: () => Promise.resolve() };
  },
};

/** Writes the first piece at once, and the others when the node has started to deliver. */
async function grow(input: string, log: string, output: string): Promise<void> {
  using from = await Deno.open(input);
  using to = await Deno.open(log, { create: true, append: true });
  const piece = new Uint8Array(PIECE_BYTES);
  let isFirst = true;
  for (let length; (length = await from.read(piece)) !== null; isFirst = false) {
    while (!isFirst && !existsSync(output)) await sleep(5);
    for (let at = 0; at < length;) at += await to.write(piece.subarray(at, length));
    await sleep(1);
  }
}
