/** Jobs that follow an application's log with and without `multiline`. Their rates count lines. */
import { join } from "@std/path";
import { countLines } from "./file_job.ts";
import { expectCount, type Job, type Run, runNode, writeLines } from "./job.ts";

/** Each block of lines ends with one trace. More traces would favor `multiline`, which then has fewer records. */
const BLOCK_LINES = 500;
const TRACE_LINES = 20;
const START = String.raw`^\d{4}-\d\d-\d\d `;

export const multilineTextJob: Job = createJob("text", "");
export const multilineContainerJob: Job = createJob(
  "container",
  "2026-12-17T10:00:00.123456789Z stdout F ",
);

/** Returns 0 for the line that logs the exception, and a negative number before it. */
function placeInTrace(id: number): number {
  return (id - 1) % BLOCK_LINES - (BLOCK_LINES - TRACE_LINES);
}

function lineOf(id: number): string {
  const place = placeInTrace(id);
  if (place > 1) {
    return `\tat com.example.shop.OrderService.step${place}(OrderService.java:${place})`;
  }
  if (place === 1) return "java.lang.IllegalStateException: the payment was declined";
  const time = new Date(id).toISOString().slice(11, 23);
  const level = place === 0 ? "ERROR" : "INFO ";
  return `2026-12-17 ${time} ${level} [worker-${
    id % 16
  }] com.example.shop.OrderService - order ${id} took ${id % 97} ms`;
}

function createJob(format: string, prefix: string): Job {
  return {
    name: `multiline_${format}`,
    title:
      `a log with format: ${format} to a file: traces, beside a start pattern and single lines`,
    records: 2_000_000,
    async prepare(dir, count) {
      const path = join(dir, "app.log");
      const output = join(dir, "out.jsonl");
      await writeLines(path, count, (id) => prefix + lineOf(id));
      // The last record of an old file does not wait for the timeout.
      await Deno.utime(path, 1, 1);
      let joinedCount = 0;
      for (let id = 1; id <= count; id++) joinedCount += Number(placeInTrace(id) <= 0);
      const read = (multiline: unknown, expected: number) => async (): Promise<Run> => {
        const file = { path, format, follow: true, multiline };
        const run = await runNode(dir, { source: { file }, sink: { file: output } }, expected);
        expectCount("conveyor", await countLines(output), expected);
        await Deno.remove(output);
        return run;
      };
      const runs = new Map([
        ["conveyor", read("traces", joinedCount)],
        ["start", read({ start: START }, joinedCount)],
        ["single", read(undefined, count)],
      ]);
      return { runs, [Symbol.asyncDispose]: () => Promise.resolve() };
    },
  };
}
