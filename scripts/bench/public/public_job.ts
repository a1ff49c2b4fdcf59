/** Runs one job on one set of public records, from a file to a file, with each program. */
import { fromFileUrl, join } from "@std/path";
import { runMeasured } from "../pipelines/copy/measure.ts";
import { bentoFileConfig } from "../pipelines/file_job.ts";
import { ifBento, type Job, type Run, writeBentoCommand } from "../pipelines/job.ts";
import { writeManifest } from "../support/manifest.ts";
import { eachVersion } from "../support/versions.ts";
import { writeInputFile } from "./input_file.ts";
import { digestOutput, type OutputDigest } from "./output_digest.ts";
import type { JobKind, RecordSet } from "./record_set.ts";

const SCRIPT = fromFileUrl(new URL("script.ts", import.meta.url));

export function createPublicJob(set: RecordSet, kind: JobKind): Job {
  return {
    name: `${set.name}:${kind}`,
    title: `${kind} on ${set.title}`,
    records: set.lines,
    async prepare(dir, count) {
      const { steps, mapping } = set.jobs[kind];
      const input = join(dir, "in.jsonl");
      const output = join(dir, "out.jsonl");
      await writeInputFile(set, input, count);
      const spec = { source: { file: input }, steps, sink: { file: output } };
      const manifest = await writeManifest(dir, spec);
      const bento = await writeBentoCommand(dir, bentoFileConfig(input, mapping, output));
      const script = [Deno.execPath(), "run", "--no-config", "-RW", SCRIPT, set.name, kind];
      const programs: (readonly [string, () => Promise<Run>])[] = [
        ...eachVersion(({ command, cwd }) => () =>
          runMeasured([...command, "once", "-f", manifest], { cwd })
        ),
        ["script", () => runMeasured([...script, input, output])],
        ...ifBento(() => runMeasured(bento)),
      ];
      const digests = new Map<string, OutputDigest>();
      const runs = new Map(programs.map(([name, start]) => [name, async () => {
        const run = await start();
        if (!digests.has(name)) {
          digests.set(name, await digestOutput(output));
          expectSameOutput(name, digests);
        }
        await Deno.remove(output);
        return run;
      }]));
      return { runs, [Symbol.asyncDispose]: () => Promise.resolve() };
    },
  };
}

/** The first digest is that of the program under test. */
function expectSameOutput(program: string, digests: ReadonlyMap<string, OutputDigest>): void {
  const [ours] = digests.values();
  const theirs = digests.get(program);
  if (theirs?.ofValues !== ours?.ofValues) throw new Error(`${program} has written other records`);
  if (program === "baseline" && theirs?.ofBytes !== ours?.ofBytes) {
    throw new Error(`${program} has written the same records as other bytes`);
  }
}
