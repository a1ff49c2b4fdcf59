import { messageOf, TAP_LIMITS } from "../../base/mod.ts";
import type { DeadLetter, Routed, StageResult } from "../dispatch/core/mod.ts";
import {
  findPlacement,
  type Placement,
  placeOf,
  type ReplayPlace,
  type Stage,
} from "../../model/pipeline/mod.ts";
import { countOutputs, outputsOf, RecordList, type StepRecord } from "../../model/record/mod.ts";
import { conceal } from "../catalog/mod.ts";
import type { TappedCall } from "../taps/tap.ts";
import type { TappedResult } from "../taps/tap_event.ts";
import type { EvaluationBudget } from "./evaluation_budget.ts";
import type { PipelineRoutes } from "./pipeline_routes.ts";
import type { StageWarnings } from "./stage_warnings.ts";

/** Records that enter behind a source stage, or are replayed into another. With `error` they cannot. */
export type Entry = {
  readonly stageId: string;
  readonly records: RecordList;
  /** False if the source has read all of them. */
  readonly mayHaveSourceErrors?: boolean;
  readonly error?: string;
  /** Of replayed records. */
  readonly place?: ReplayPlace | undefined;
};

/** Records that were sent on, by stage and next stage. */
export type SentCounts = Map<string, Map<string, number>>;

export type BatchRouterOptions = {
  readonly budget: EvaluationBudget;
  readonly warnings: Pick<StageWarnings, "add">;
  /** `batch` identifies the batch of the records in all stages. */
  readonly taps: { readonly isOpen: boolean; add(batch: object, call: TappedCall): void };
};

type Letter = DeadLetter<StepRecord>;
type Result = StageResult<StepRecord>;
/** By the index of their source records. */
type Replays = Map<number, Placement & { readonly place: ReplayPlace }>;
type Routing = {
  readonly next: Map<string, RecordList[]>;
  readonly dead: Letter[];
  readonly replays?: Replays | undefined;
};

/** Finds the next stages of the records of a batch, by one version of a pipeline. */
export class BatchRouter {
  readonly #replays = new WeakMap<object, Replays>();

  constructor(
    readonly routes: PipelineRoutes,
    private readonly sentCounts: SentCounts,
    private readonly options: BatchRouterOptions,
  ) {}

  async enter(
    batch: object,
    entries: readonly Entry[],
  ): Promise<{ readonly entered: Routed<StepRecord>; readonly unreadable: readonly Letter[] }> {
    const entered: Routing = { next: new Map(), dead: [] };
    const unreadable: Letter[] = [];
    const { identities } = this.routes;
    for (const entry of entries) {
      const { stageId, records, place, error: given } = entry;
      const placement = findPlacement(identities, stageId, place);
      if (place !== undefined) {
        const replays = this.#replays.getOrInsertComputed(batch, () => new Map());
        for (const index of records.indexes) replays.set(index, { ...placement, place });
      }
      if (!("path" in placement)) {
        const error = given ?? REFUSALS[placement.kind];
        for (const record of records) unreadable.push({ record, stageId, error, attempts: 0 });
        continue;
      }
      const [first = stageId] = placement.path;
      const [head] = this.routes.passOf(first);
      if (head === undefined) await this.#leaveSource(batch, first, entry, entered);
      else if (head.id === first) append(entered.next, first, records);
      else append(entered.next, head.id, records.map((it) => it.enteringAt(first)));
    }
    return { entered: toRouted(entered), unreadable };
  }

  /** To be stored with a dead letter of the batch. */
  placeOf(batch: object, { stageId, record }: Letter): ReplayPlace | undefined {
    const replay = this.#replays.get(batch)?.get(record.index);
    if (replay !== undefined && !("path" in replay)) return replay.place;
    const identity = this.routes.identities.get(stageId);
    return identity && placeOf(identity, replay?.kind !== "earlier");
  }

  async route(
    batch: object,
    stageId: string,
    records: RecordList,
    results: readonly Result[],
  ): Promise<Routed<StepRecord>> {
    const routing: Routing = { next: new Map(), dead: [], replays: this.#replays.get(batch) };
    const pass = this.routes.passOf(stageId);
    if (pass.length === 1) this.#tap(batch, stageId, records, results);
    else this.#leavePass(batch, pass, records, results, routing);
    const countAt = (i: number): number => {
      const result = results[i];
      return result?.kind === "outputs" ? countOutputs(result) : 0;
    };
    await this.#sendOn(pass.at(-1)?.id ?? stageId, records, outputsOf(results), countAt, routing);
    return toRouted(routing);
  }

  /** Finds the dead letters of the tail, and shows each stage to the taps. */
  #leavePass(
    batch: object,
    pass: readonly Stage[],
    records: RecordList,
    results: readonly Result[],
    { dead }: Routing,
  ): void {
    const steps: { stageId: string; record: StepRecord; result: Result }[] = [];
    results.forEach((result, i) => {
      if (result.kind === "dead") {
        steps.push({ stageId: pass[0]?.id ?? "", record: records.at(i), result });
      }
      if (result.kind !== "outputs" || result.inner === undefined) return;
      for (const { stageId, record, result: inner } of result.inner) {
        if (inner.kind !== "failed") steps.push({ stageId, record, result: inner });
        else {
          const failure = { error: inner.error, attempts: 1 };
          dead.push({ record, stageId, ...failure });
          steps.push({ stageId, record, result: { kind: "dead", ...failure } });
        }
      }
    });
    for (const { id } of steps.length > 0 && this.options.taps.isOpen ? pass : []) {
      const own = steps.filter(({ stageId }) => stageId === id);
      if (own.length > 0) {
        this.#tap(
          batch,
          id,
          RecordList.of(own.map((it) => it.record)),
          own.map((it) => it.result),
        );
      }
    }
  }

  async #leaveSource(
    batch: object,
    stageId: string,
    { records: all, mayHaveSourceErrors = true }: Entry,
    routing: Routing,
  ): Promise<void> {
    const errorOf = mayHaveSourceErrors ? this.routes.parseErrors(stageId) : undefined;
    const isReadable = (position: number): boolean => {
      const record = all.at(position);
      const error = errorOf?.(record);
      if (error !== undefined) routing.dead.push(this.#toLetter(record, stageId, error));
      return error === undefined;
    };
    const records = errorOf ? all.pick([...all.indexes.keys()].filter(isReadable)) : all;
    this.#tap(batch, stageId, records);
    await this.#sendOn(stageId, records, records, () => 1, routing);
  }

  /**
   * `countAt`: how many of the outputs each input has. If a condition fails, the input becomes a dead letter
   * and none of its outputs is sent.
   */
  async #sendOn(
    stageId: string,
    inputs: RecordList,
    outputs: RecordList,
    countAt: (position: number) => number,
    routing: Routing,
  ): Promise<void> {
    const { routes, options: { budget } } = this;
    const unconditional = routes.unconditionalNext(stageId);
    if (unconditional !== undefined) {
      return unconditional.forEach((target, at) =>
        this.#add(stageId, target, routes.branch(outputs, unconditional, at), routing)
      );
    }
    const chosen = new Map<string, { positions: number[]; parts: string[] }>();
    let end = 0;
    let ownerId = stageId;
    const onCondition = (id: string) => void (ownerId = id);
    const warn = (text: string) => this.options.warnings.add(ownerId, text);
    inputs: for (let i = 0; i < inputs.length; i++) {
      const first = end;
      end += countAt(i);
      const found: (readonly string[])[] = [];
      for (let position = first; position < end; position++) {
        const output = outputs.at(position);
        if (output.isLarge) await budget.prepare(output);
        const context = budget.contextOf(output, warn);
        try {
          found.push(routes.next(stageId, context, onCondition));
        } catch (error) {
          routing.dead.push(this.#toLetter(inputs.at(i), stageId, messageOf(error)));
          continue inputs;
        } finally {
          if (budget.consume(context)) await budget.yield();
        }
      }
      found.forEach((targets, n) =>
        targets.forEach((target, at) => {
          const own = chosen.getOrInsertComputed(target, () => ({ positions: [], parts: [] }));
          own.positions.push(first + n);
          own.parts.push(routes.branchPart(targets, at));
        })
      );
    }
    for (const [target, { positions, parts }] of chosen) {
      const records = outputs.pick(positions);
      const sent = parts.every((part) => part === "")
        ? records
        : records.map((it, i) => parts[i] ? it.withEnvelope(it.bytes, parts[i]) : it);
      this.#add(stageId, target, sent, routing);
    }
  }

  #toLetter(record: StepRecord, stageId: string, reason: string): Letter {
    const error = conceal(this.routes.spec, stageId, record)?.redact(reason) ?? reason;
    return { record, stageId, error, attempts: 1 };
  }

  #add(stageId: string, target: string, records: RecordList, { next, replays }: Routing): void {
    if (records.length === 0) return;
    const counts = this.sentCounts.getOrInsertComputed(stageId, () => new Map());
    const sent = replays === undefined
      ? records
      : records.filter((index) => isOnPath(replays.get(index), stageId, target));
    append(next, target, sent);
    counts.set(target, (counts.get(target) ?? 0) + sent.length);
  }

  /**
   * Without `results` the stage is a source. Conditions are evaluated again, for sampled records only,
   * so that delivery does not have to remember them.
   */
  #tap(
    batch: object,
    stageId: string,
    records: RecordList,
    results?: readonly Result[],
  ): void {
    const { routes, options: { taps } } = this;
    if (!taps.isOpen) return;
    const isSink = routes.stages.some(({ id, stageType }) =>
      id === stageId && stageType === "sink"
    );
    const resultOf = (index: number, shownOutputs: number = TAP_LIMITS.outputs): TappedResult => {
      const result = results?.[index];
      if (result === undefined) return this.#findNext(stageId, [records.at(index)]);
      if (result.kind === "dead") return result;
      if (result.kind === "done") return { kind: isSink ? "written" : "filtered" };
      const outputs = result.records.map(({ bytes }) => bytes);
      return { ...this.#findNext(stageId, result.records.slice(0, shownOutputs)), outputs };
    };
    const isSource = results === undefined;
    taps.add(batch, { pipelineId: routes.spec.id, stageId, isSource, records, resultOf });
  }

  #findNext(stageId: string, records: readonly StepRecord[]): TappedResult {
    try {
      const next = new Set(
        records.flatMap((record) =>
          this.routes.next(stageId, this.options.budget.contextOf(record))
        ),
      );
      return { kind: next.size > 0 ? "sent" : "filtered", nextStages: [...next] };
    } catch (error) {
      return { kind: "dead", error: messageOf(error) };
    }
  }
}

const REFUSALS = {
  removed: "the stage was removed from the pipeline",
  mixed:
    "the steps before this stage and those from it on were both edited while the record waited",
} as const;

/** The branches that leave the path of a replay have had the record. */
function isOnPath(placement: Placement | undefined, from: string, to: string): boolean {
  const path = placement !== undefined && "path" in placement ? placement.path : [];
  const at = path.indexOf(from);
  return at < 0 || (path[at + 1] ?? to) === to;
}

function append(lists: Map<string, RecordList[]>, key: string, records: RecordList): void {
  if (!lists.get(key)?.push(records)) lists.set(key, [records]);
}

/** Several source stages can select the source. */
function toRouted({ next, dead }: Routing): Routed<StepRecord> {
  const lists = Array.from(next, ([id, own]) => [id, RecordList.interleave(own)] as const);
  return { next: new Map(lists), dead };
}
