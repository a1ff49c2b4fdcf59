import { Buffer } from "node:buffer";
import { dirname } from "@std/path";
import { systemClock } from "../../../base/system.ts";
import { openSource } from "../../../engine/catalog/open_step.ts";
import { testContext, withFolder } from "../../../steps/fixtures_test.ts";
import { StageNotices } from "../../../steps/stage_notices.ts";
import {
  IN_TRIAL,
  type Mode,
  type Progress,
  type Push,
  type ResumePoint,
} from "../../../steps/step.ts";
import { FILE_SOURCE } from "../source.ts";

/** Runs of the `file` source that end with their input, and continue each other. */
export class Runs {
  readonly points = new Map<number, ResumePoint>();
  /** Notices and warnings. */
  readonly reports: string[] = [];
  mode: Mode = IN_TRIAL;
  status: StageNotices | undefined;

  constructor(readonly folder: string) {}

  at(name: string): string {
    return `${this.folder}/${name}`;
  }

  append(files: Readonly<Record<string, string | Uint8Array>>): void {
    for (const [name, content] of Object.entries(files)) {
      Deno.mkdirSync(dirname(this.at(name)), { recursive: true });
      Deno.writeFileSync(this.at(name), Buffer.from(content), { append: true });
    }
  }

  rename(from: string, to: string): void {
    Deno.renameSync(this.at(from), this.at(to));
  }

  /** Returns the payloads, partition by partition. A dead letter starts with `!`. */
  async read(path: string, options: object = {}, afterListing = () => {}): Promise<string[]> {
    const { points, folder, mode } = this;
    const onWarning = (text: string) => this.reports.push(text.replaceAll(`${folder}/`, ""));
    this.status = new StageNotices(systemClock, { onWarning });
    const context = testContext({
      folder,
      mode,
      status: this.status,
      positions: () => new Map(points.entries().map(([number, it]) => [number, it.position])),
      sequenceOf: (partition) => points.get(partition)?.sequence,
    });
    const given = { path: this.at(path), follow: true, format: "raw", ...options };
    const source = openSource(FILE_SOURCE, given, context);
    const { signal } = new AbortController();
    const partitions = await source.partitions(signal);
    afterListing();
    const runs = partitions.map(async (partition) => {
      const payloads: string[] = [];
      const push: Push = (records) => {
        for (const { payload, error } of records) {
          payloads.push(`${error ? "!" : ""}${Buffer.from(payload)}`);
        }
        points.set(partition, records.at(-1)!);
        return Promise.resolve();
      };
      const progress: Progress = {
        usedUpTo: 0n,
        rebase: () => {},
        committed: () => ({ offset: 0n, position: undefined }),
        mark: (position) =>
          points.set(partition, { sequence: points.get(partition)?.sequence ?? 0n, position }),
      };
      await source.run({ partition, from: points.get(partition), push, signal, progress });
      return payloads;
    });
    return (await Promise.all(runs)).flat();
  }
}

export function testRuns(name: string, body: (runs: Runs) => Promise<void>): void {
  Deno.test(name, () => withFolder((folder) => body(new Runs(folder))));
}
