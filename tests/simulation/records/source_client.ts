import { ConveyorError } from "../../../lib/base/mod.ts";
import type { PushResult, ResumedOffsets } from "../../../lib/engine/mod.ts";
import type { PipelineSpec } from "../../../lib/model/pipeline/mod.ts";
import { pipelineOf } from "../../support/pipelines.ts";
import { Client } from "../clients/client.ts";
import type { NodeProcess } from "../machine.ts";
import type { World } from "../world.ts";
import { SINK_ENDPOINT } from "./sink.ts";
import { batchOf } from "./wire.ts";

const BATCH_RECORDS = 6;
const SOURCES = [0, 1, 2].map((number) => `records-${number}`);

/** Delivers the records of all simulated sources to the simulated sink. */
function pipeline(description: string): PipelineSpec {
  const spec = pipelineOf("records", SOURCES.map((id) => [id, "sink"] as const));
  const stages = spec.stages.map((stage) =>
    stage.stageType === "sink" ? { ...stage, endpoint: SINK_ENDPOINT } : stage
  );
  return { ...spec, description, stages };
}

type Connection = {
  readonly process: NodeProcess;
  /** Undefined for a source that does not say where it has resumed. */
  readonly resumedOffsets: ResumedOffsets | undefined;
};

/**
 * A source whose records have numbers with gaps. It is connected to one node at a time, behind a load
 * balancer. After an error it resumes behind the committed offset, or behind the last result.
 */
export class SourceClient extends Client {
  readonly #sourceId: string;
  readonly #numbers: number[] = [];
  /** Committed offset at the start; above 0 only in a restored cluster. */
  readonly #startOffset: number;
  readonly #usesOffsets: boolean;
  /** Index of the first record without a result. */
  #next = 0;
  #connection: Connection | undefined;
  #hasPipeline = false;
  #attempts = 0;

  constructor(world: World, number: number) {
    super(world, number, "source client");
    this.#sourceId = SOURCES[number % SOURCES.length] ?? "";
    const committed = world.ledger.reference.offsets.get(this.#sourceId)?.get(0);
    this.#startOffset = Number(committed?.offset ?? 0n);
    this.#usesOffsets = this.random.chance(0.5);
  }

  protected async runOnce(): Promise<void> {
    if (!this.#hasPipeline) return await this.#createPipeline();
    if (this.#connection === undefined || this.random.chance(0.05)) await this.#connect();
    if (this.#connection === undefined) return;
    this.#addRecords();
    await this.#push(this.#connection);
  }

  async #createPipeline(): Promise<void> {
    const process = this.pickProcess();
    if (process === undefined) return;
    const spec = pipeline(`source ${this.number}, attempt ${++this.#attempts}`);
    const { type } = await this.write(process, { type: "create_pipeline", spec });
    this.#hasPipeline = type === "done" || type === "rejected";
  }

  async #connect(): Promise<void> {
    this.#connection = undefined;
    const processes = this.world.servingProcesses.filter(({ records }) => records !== undefined);
    if (processes.length === 0) return;
    const process = this.random.pick(processes);
    if (!this.#usesOffsets) {
      this.#connection = { process, resumedOffsets: undefined };
      return;
    }
    const id = this.#sourceId;
    const read = await this.linearizableRead(process, ({ offsets }) => {
      return offsets.get(id)?.get(0)?.offset ?? 0n;
    });
    if (read === undefined) return;
    this.#next = this.#numbers.filter((number) => BigInt(number) <= read.value).length;
    this.#connection = { process, resumedOffsets: new Map([[0, read.value]]) };
  }

  #addRecords(): void {
    for (let left = this.random.integer(0, BATCH_RECORDS); left > 0; left--) {
      this.#numbers.push(
        (this.#numbers.at(-1) ?? this.#startOffset) + this.random.pick([1, 1, 1, 2, 5]),
      );
    }
  }

  async #push({ process, resumedOffsets }: Connection): Promise<void> {
    const numbers = this.#numbers.slice(this.#next, this.#next + BATCH_RECORDS);
    if (numbers.length === 0) return;
    const disconnect = new AbortController();
    const cancel = this.world.time.after(this.random.between(500, 5_000), () => {
      process.run(() => disconnect.abort());
    });
    const client = { signal: disconnect.signal, onBackpressure: () => {}, resumedOffsets };
    const pushed = await process.call(() => {
      if (process.records === undefined) throw new ConveyorError("unavailable", "starting");
      return process.records.router.pushes.push([batchOf(this.#sourceId, numbers)], client);
    });
    cancel();
    if (pushed.type === "answered") this.#onResults(numbers, pushed.value);
    else this.#connection = undefined;
  }

  #onResults(numbers: readonly number[], { results }: PushResult): void {
    let at = 0;
    for (const { result, count } of results.flat()) {
      for (const number of numbers.slice(at, at += count)) {
        if (result.status === "rejected") {
          const problem = `${this.#sourceId} ${number}: ${result.reason}`;
          this.world.fail("valid records are not rejected", problem);
        }
        this.world.coverage.count(`records ${result.status}`);
        this.world.records.onAccepted(this.#sourceId, number);
      }
    }
    this.#next += at;
  }
}
