import type { Partition, Slice } from "../../buffer/mod.ts";
import { type Outcome, STATUS } from "../../buffer/mod.ts";
import type { EvaluationBudget } from "../routing/evaluation_budget.ts";
import type { PipelineRoutes } from "../routing/pipeline_routes.ts";
import type { StageTaps } from "../taps/stage_taps.ts";
import { PipelineRecord } from "./pipeline_record.ts";
import type { SendPermission } from "./stage_calls.ts";
import type { StageRunner } from "./stage_runner.ts";
import { tapStage } from "./tap_stage.ts";
import type { Turn, TurnQueue } from "./turn_queue.ts";

/** A record that failed for good in a stage, as it arrived there. */
export type DeadLetter = {
  readonly record: PipelineRecord;
  readonly stageId: string;
  readonly error: string;
  readonly attempts: number;
};

export type PipelineStage = {
  readonly runner: StageRunner;
  readonly turns: TurnQueue<Partition>;
  readonly isSink: boolean;
  readonly upstreamIds: readonly string[];
};

/** Records that entered the pipeline, by source stage and next stage. */
export type SourceCounts = Map<string, Map<string, number>>;

/** What a batch needs of its pipeline. */
export type BatchPipeline = {
  readonly routes: PipelineRoutes;
  /** In topological order. */
  readonly stages: ReadonlyMap<string, PipelineStage>;
  readonly sourceCounts: SourceCounts;
  readonly budget: EvaluationBudget;
  readonly taps: StageTaps;
  readonly getPermission: (partition: Partition, slice: Slice) => SendPermission;
  /** A record cannot leave the stage, although no service has refused it. */
  readonly onRoutingError: (stageId: string, error: string) => void;
  /** Sends dead letters to the pipeline's dead-letter service. Returns those to store on this node. */
  readonly sendDeadLetters: (letters: readonly DeadLetter[]) => Promise<readonly DeadLetter[]>;
};

export type BatchResult = {
  /** One outcome for all records, or one for each. */
  readonly outcomes: Outcome | readonly Outcome[];
  readonly deadLetters: readonly DeadLetter[];
};

/** Takes consecutive records of a partition through all stages of a pipeline. */
export class BatchRun {
  readonly #inputs = new Map<string, PipelineRecord[]>();
  readonly #outcomes: Outcome[];
  readonly #deadLetters: DeadLetter[] = [];
  readonly #turns = new Map<string, Turn>();
  readonly #isReplay: boolean;

  /** Takes its turn in every stage, so batches must be created in order. */
  constructor(
    private readonly pipeline: BatchPipeline,
    private readonly partition: Partition,
    private readonly slice: Slice,
  ) {
    this.#outcomes = new Array(slice.count).fill(STATUS.filtered);
    this.#isReplay = slice.parts.some(({ run }) => run.audience.stageId !== undefined);
    for (const [id, { runner, turns }] of pipeline.stages) {
      if (runner.isOrdered) this.#turns.set(id, turns.take(partition));
    }
  }

  /** `entries`: the records by the stage behind which they enter the pipeline, or that they enter. */
  async run(entries: readonly Entry[]): Promise<BatchResult> {
    try {
      for (const entry of entries) {
        const { stageId, records } = entry;
        if (entry.kind === "dead") this.#giveUp(stageId, records, entry.error);
        else if (entry.kind === "into") this.#add(stageId, records);
        else await this.#routeSourceRecords(stageId, records);
      }
      const finished = new Map<string, Promise<void>>();
      for (const [id, stage] of this.pipeline.stages) {
        const upstream = stage.upstreamIds.flatMap((upstreamId) => finished.get(upstreamId) ?? []);
        finished.set(id, this.#runStage(id, stage, upstream));
      }
      // Calls of other branches have to end first: a repetition could overtake them.
      const results = await Promise.allSettled(finished.values());
      for (const result of results) if (result.status === "rejected") throw result.reason;
    } finally {
      for (const turn of this.#turns.values()) turn.end();
      for (const [id, records] of this.#inputs) {
        this.pipeline.stages.get(id)?.runner.count(records, -1);
      }
    }
    const [first = STATUS.filtered] = this.#outcomes;
    const isUniform = this.#outcomes.every((outcome) => outcome === first);
    return { outcomes: isUniform ? first : this.#outcomes, deadLetters: this.#deadLetters };
  }

  async #runStage(
    id: string,
    stage: PipelineStage,
    upstream: readonly Promise<void>[],
  ): Promise<void> {
    if (upstream.length > 0) await Promise.all(upstream);
    const turn = this.#turns.get(id);
    if (turn?.previous !== undefined) await turn.previous;
    const records = this.#inputs.get(id);
    if (records !== undefined) {
      this.#inputs.delete(id);
      // Several upstream stages can send records.
      if (upstream.length > 1) records.sort((a, b) => a.index - b.index);
      await this.#deliver(id, stage, records).finally(() => stage.runner.count(records, -1));
    }
    turn?.end();
  }

  async #deliver(
    stageId: string,
    { runner, isSink }: PipelineStage,
    records: readonly PipelineRecord[],
  ): Promise<void> {
    const getPermission = () => this.pipeline.getPermission(this.partition, this.slice);
    const results = await runner.deliver(records, getPermission, this.#isReplay);
    if (this.pipeline.taps.isOpen) tapStage(this.pipeline, this, stageId, records, results);
    const dead: DeadLetter[] = [];
    const outputs: PipelineRecord[] = [];
    const unrouted: { input: PipelineRecord; outputs: PipelineRecord[] }[] = [];
    const targets = this.pipeline.routes.unconditionalNext(stageId);
    results.forEach((result, i) => {
      const record = records[i] as PipelineRecord;
      if (result.kind === "dead") dead.push({ record, stageId, ...result });
      else if (result.kind === "outputs") {
        for (const bytes of result.records) outputs.push(new PipelineRecord(bytes, record.index));
        if (targets === undefined) unrouted.push({ input: record, outputs: outputs.splice(0) });
      } else if (isSink) this.#setOutcome(record.index, STATUS.delivered);
    });
    for (const { input, outputs } of unrouted) await this.#route(stageId, outputs, input, dead);
    if (outputs.length > 0) {
      for (const next of targets ?? []) {
        this.#add(next, outputs);
        count(runner.sentCounts, next, outputs.length);
      }
    }
    await this.#addDeadLetters(dead.sort((a, b) => a.record.index - b.record.index));
  }

  /** Evaluates conditions. If one fails, `input` becomes a dead letter and none of `outputs` goes on. */
  async #route(
    stageId: string,
    outputs: readonly PipelineRecord[],
    input: PipelineRecord,
    dead: DeadLetter[],
  ): Promise<void> {
    const { routes, budget, stages } = this.pipeline;
    const targets: (readonly string[])[] = [];
    for (const { bytes } of outputs) {
      const routable = { bytes };
      try {
        targets.push(routes.next(stageId, routable));
      } catch (error) {
        const message = error instanceof Error ? error.message : String(error);
        this.#fail({ record: input, stageId, error: message, attempts: 1 }, dead);
        return;
      } finally {
        if (budget.consume(routable)) await budget.yield();
      }
    }
    const sentCounts = stages.get(stageId)?.runner.sentCounts ?? this.#sourceCounts(stageId);
    outputs.forEach((output, i) => {
      for (const next of targets[i] ?? []) {
        this.#add(next, [output]);
        count(sentCounts, next, 1);
      }
    });
  }

  async #routeSourceRecords(stageId: string, all: readonly PipelineRecord[]): Promise<void> {
    const dead: DeadLetter[] = [];
    const errorOf = this.pipeline.routes.parseErrors(stageId);
    const records = all.filter((record) => {
      const error = errorOf(record.bytes);
      if (error !== undefined) this.#fail({ record, stageId, error, attempts: 1 }, dead);
      return error === undefined;
    });
    if (this.pipeline.taps.isOpen) tapStage(this.pipeline, this, stageId, records);
    const next = this.pipeline.routes.unconditionalNext(stageId);
    if (next !== undefined) {
      const sentCounts = this.#sourceCounts(stageId);
      for (const id of next) {
        this.#add(id, records);
        count(sentCounts, id, records.length);
      }
    } else for (const record of records) await this.#route(stageId, [record], record, dead);
    if (dead.length > 0) await this.#addDeadLetters(dead);
  }

  #fail(letter: DeadLetter, dead: DeadLetter[]): void {
    dead.push(letter);
    this.pipeline.onRoutingError(letter.stageId, letter.error);
  }

  #sourceCounts(stageId: string): Map<string, number> {
    const { sourceCounts } = this.pipeline;
    const known = sourceCounts.get(stageId);
    if (known !== undefined) return known;
    const created = new Map<string, number>();
    sourceCounts.set(stageId, created);
    return created;
  }

  #add(stageId: string, records: readonly PipelineRecord[]): void {
    const inputs = this.#inputs.get(stageId);
    this.pipeline.stages.get(stageId)?.runner.count(records, 1);
    if (inputs === undefined) this.#inputs.set(stageId, [...records]);
    else for (const record of records) inputs.push(record);
  }

  /** These aren't sent to the dead-letter service: of damaged records nothing can be read. */
  #giveUp(stageId: string, records: readonly PipelineRecord[], error: string): void {
    for (const record of records) {
      this.#setOutcome(record.index, STATUS.dead);
      this.#deadLetters.push({ record, stageId, error, attempts: 0 });
    }
  }

  async #addDeadLetters(dead: readonly DeadLetter[]): Promise<void> {
    if (dead.length === 0) return;
    for (const { record: { index } } of dead) this.#setOutcome(index, STATUS.dead);
    for (const letter of await this.pipeline.sendDeadLetters(dead)) this.#deadLetters.push(letter);
  }

  /** Dead in any branch counts more than delivered, and delivered more than filtered. */
  #setOutcome(index: number, outcome: Outcome): void {
    if (this.#outcomes[index] !== STATUS.dead) this.#outcomes[index] = outcome;
  }
}

/**
 * Records that enter a pipeline behind a source stage, or at a stage from which they are replayed; and
 * those that can't enter it.
 */
export type Entry =
  & { readonly stageId: string; readonly records: readonly PipelineRecord[] }
  & ({ readonly kind: "behind" | "into" } | { readonly kind: "dead"; readonly error: string });

function count(counts: Map<string, number>, key: string, by: number): void {
  counts.set(key, (counts.get(key) ?? 0) + by);
}
