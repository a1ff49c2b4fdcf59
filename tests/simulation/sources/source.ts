import * as z from "zod";
import type { Millis } from "../../../lib/base/mod.ts";
import { sleep } from "../../../lib/base/wait.ts";
import { source } from "../../../lib/steps/define_step.ts";
import { baseNumber } from "../../../lib/steps/numbering.ts";
import type {
  PartitionRead,
  SourceKind,
  SourceRecord,
  SourceStep,
  StepContext,
} from "../../../lib/steps/step.ts";
import { payloadOf } from "../record_path/item.ts";
import { shapeOf } from "./entry.ts";
import type { Input } from "./input.ts";
import { SOURCE_STAGE } from "./pipeline.ts";
import type { Reading, Readings } from "./readings.ts";

const POLL_MS: Millis = 150;

/** The source `simulated`, which numbers its records as `file`, `postgres` or `kafka` does. */
export function defineSource(input: Input, readings: Readings): SourceKind {
  return source({
    name: "simulated",
    summary: "",
    details: "",
    example: "",
    options: z.strictObject({ batch: z.number() }),
    files: { isLocal: input.plan.input === "file" },
    input: () => input.plan.input === "table" ? "rereadable" : "stable",
    create: ({ batch }, context) => new Source(input, readings, batch, context),
  });
}

class Source implements SourceStep {
  constructor(
    private readonly input: Input,
    private readonly readings: Readings,
    private readonly batchSize: number,
    private readonly context: StepContext,
  ) {}

  partitions(): Promise<readonly number[]> {
    return Promise.resolve([...this.input.partitions.keys()]);
  }

  async run({ partition, from, push, signal, progress }: PartitionRead): Promise<void> {
    const { input, context: { clock, timers, logger } } = this;
    const isTable = input.plan.input === "table";
    let last = this.readings.at(from?.position);
    let rowNumber = baseNumber("records", clock.wall(), from, progress);
    logger.info(`source ${partition} starts after ${last?.entry.n}`);
    while (!signal.aborted) {
      const { replacedAt } = input;
      const isNewFile = input.plan.input === "file" && replacedAt !== last?.replacedAt;
      const after = isNewFile ? 0 : last?.entry.place ?? 0;
      const entries = input.partitions[partition]!.filter(({ place }) => place > after)
        .slice(0, this.batchSize);
      if (entries.length === 0) {
        await sleep(timers, POLL_MS, signal).catch(() => {});
        continue;
      }
      const base = isNewFile ? baseNumber("bytes", replacedAt, last, progress) : last?.base ?? 0n;
      if (isNewFile) progress?.rebase();
      const records = entries.map((entry) => {
        const sequence = isTable ? ++rowNumber : base + BigInt(entry.place);
        last = { entry, partition, sequence, replacedAt, base, previous: last };
        return this.#toRecord(last);
      });
      logger.info(`source ${partition} reads ${entries.map(({ n }) => n)} to ${last?.sequence}`);
      await push(records);
    }
  }

  #toRecord(reading: Reading): SourceRecord {
    const { sequence, entry: { n, key } } = reading;
    const item = { stream: SOURCE_STAGE, n, part: 0, key };
    const payload = new TextEncoder().encode(payloadOf(item));
    return { sequence, position: this.readings.add(reading), payload, shape: shapeOf(n) };
  }
}
