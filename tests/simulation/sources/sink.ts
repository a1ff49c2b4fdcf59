import * as z from "zod";
import { sleep } from "../../../lib/base/wait.ts";
import type { RecordList } from "../../../lib/model/record/mod.ts";
import { sink } from "../../../lib/steps/define_step.ts";
import { held } from "../../../lib/steps/hold.ts";
import {
  DONE,
  rejected,
  type SinkKind,
  type Step,
  type StepContext,
  type StepResult,
  StepUnavailableError,
} from "../../../lib/steps/step.ts";
import { parseItem } from "../record_path/item.ts";
import type { Target } from "./target.ts";
import { Upload } from "./upload.ts";

/** The sink `simulated`. With `holds` it collects records for an upload, as `s3` does. */
export function defineSink(target: Target): SinkKind {
  return sink({
    name: "simulated",
    summary: "",
    details: "",
    example: "",
    // Only a required option names the target.
    options: z.strictObject({
      name: z.string(),
      version: z.number().default(0),
      holds: z.boolean(),
    }),
    create: ({ holds }, context) => new Sink(target, holds, context),
  });
}

class Sink implements Step {
  #upload: Upload | undefined;

  constructor(
    private readonly target: Target,
    private readonly holdsRecords: boolean,
    private readonly context: StepContext,
  ) {}

  async call(records: RecordList): Promise<readonly StepResult[]> {
    const { target, context } = this;
    await this.probe();
    return Array.from(records, (record) => {
      const item = parseItem(record.text);
      if (item.part === 0) target.checkShape(item.n, record.shape);
      if (!target.accepts(item)) return rejected("refused");
      if (!this.holdsRecords) {
        target.add([item], context);
        return DONE;
      }
      if (!this.#upload?.isOpen) this.#upload = new Upload(target, context);
      this.#upload.items.push({ ...item, heldSince: target.world.now });
      return held(this.#upload);
    });
  }

  async probe(): Promise<void> {
    const { target, context: { timers, stageId } } = this;
    await sleep(timers, target.random.exponential(10));
    if (target.isDown(stageId)) throw new StepUnavailableError("the target is down");
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  retire(): void {
    if (this.#upload?.state === "failing") this.#upload.abandon();
    else this.#upload?.flush();
  }
}
