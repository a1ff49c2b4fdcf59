import { fromFileUrl, join } from "@std/path";
import { isInstalled } from "../support/tools.ts";
import { eachVersion } from "../support/versions.ts";
import {
  BENTO_MAPPING,
  expectCount,
  ifBento,
  type Job,
  keptOf,
  orderOf,
  readLinesInBento,
  type Run,
  runBento,
  runCommand,
  runNode,
  STEPS,
  writeLines,
} from "./job.ts";

const SCRIPT = fromFileUrl(new URL("bare_script.ts", import.meta.url));

type FileWork = Pick<Job, "name" | "title" | "records"> & {
  readonly lineOf: (id: number) => string;
  readonly steps: readonly object[];
  readonly mapping: string;
  /** Commands that show the limit, by name. */
  readonly floors?: (input: string, output: string) => readonly (readonly [string, string[]])[];
};

export const fileJob: Job = createFileJob({
  name: "file",
  title: "JSON lines, filter, set, to a file",
  records: 1_000_000,
  lineOf: (id) => JSON.stringify(orderOf(id)),
  steps: STEPS,
  mapping: BENTO_MAPPING,
  floors: (input, output) => {
    const query = `copy (select *, net * 1.19 as gross from read_json('${input}')
      where status != 'cancelled') to '${output}' (format json)`;
    return [
      ["bare script", [Deno.execPath(), "run", "--no-config", "-RW", SCRIPT, input, output]],
      ...isInstalled("duckdb") ? [["duckdb", ["duckdb", "-c", query]] as [string, string[]]] : [],
    ];
  },
});

export const pricesJob: Job = createFileJob({
  name: "prices",
  title: "the same, multiplying and rounding prices",
  records: 1_000_000,
  lineOf: (id) => {
    const price = (id % 100_000 / 100).toFixed(2);
    const { status } = orderOf(id);
    return `{"id":${id},"status":"${status}","price":${price},"qty":${id % 7 + 1}}`;
  },
  steps: [STEPS[0], {
    set: {
      net: "record.json.price * record.json.qty",
      gross: "round(record.json.price * record.json.qty * 1.19, 2)",
    },
  }],
  mapping: `root = this
root.net = this.price * this.qty
root.gross = (this.price * this.qty * 119).round() / 100
root = if this.status == "cancelled" { deleted() }`,
});

export function createFileJob({ lineOf, steps, mapping, floors, ...job }: FileWork): Job {
  return {
    ...job,
    async prepare(dir, count) {
      const [input, output] = [join(dir, "in.jsonl"), join(dir, "out.jsonl")];
      await writeLines(input, count, lineOf);
      const checked = (name: string, start: () => Promise<Run>) => async () => {
        const run = await start();
        expectCount(name, await countLines(output), keptOf(count));
        await Deno.remove(output);
        return run;
      };
      const spec = { source: { file: input }, steps, sink: { file: output } };
      const bento = bentoFileConfig(input, mapping, output);
      const runs = new Map([
        ...eachVersion((program) => checked("conveyor", () => runNode(dir, spec, count, program))),
        ...ifBento(checked("bento", () => runBento(dir, bento))),
        ...(floors?.(input, output) ?? []).map(([name, command]) =>
          [name, checked(name, () => runCommand(command))] as const
        ),
      ]);
      return { runs, [Symbol.asyncDispose]: () => Promise.resolve() };
    },
  };
}

/** Returns Bento's configuration for a mapping between two files of JSON lines. */
export function bentoFileConfig(input: string, mapping: string, output: string): object {
  return {
    input: readLinesInBento(input),
    pipeline: { processors: [{ mapping }, { archive: { format: "lines" } }] },
    output: { file: { path: output, codec: "lines" } },
  };
}

export async function countLines(path: string): Promise<number> {
  let count = 0;
  for await (const chunk of (await Deno.open(path)).readable) {
    for (let at = chunk.indexOf(10); at >= 0; at = chunk.indexOf(10, at + 1)) count++;
  }
  return count;
}
