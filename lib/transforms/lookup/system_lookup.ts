/** `lookup` in another system: finds the keys of a batch, asks for those that the cache lacks, and adds the answers. */
import { DELIVERY_LIMITS } from "../../base/mod.ts";
import { Semaphore } from "../../base/concurrency.ts";
import { EvaluationContext } from "../../model/expressions/mod.ts";
import {
  cachedByShape,
  type FieldType,
  growthOf,
  NO_SHAPE,
  Outputs,
  type RecordList,
  type Shape,
  type StepRecord,
  withDerived,
  withoutFields,
} from "../../model/record/mod.ts";
import { inSlices, type Work } from "../../steps/in_slices.ts";
import { type Answer, type Finder, MISSING } from "../lookup_systems/system.ts";
import {
  PermanentError,
  rejected,
  type Step,
  type StepContext,
  type StepResult,
  StepUnavailableError,
  warnOnce,
} from "../../steps/step.ts";
import { isTombstone } from "../../steps/tombstone.ts";
import { isRecordError } from "../transform_each.ts";
import { AnswerCache, type CacheLimits } from "./answer_cache.ts";
import { withRow } from "./with_row.ts";

export type Settings = {
  readonly into: string;
  readonly isMissDead: boolean;
  readonly cache: CacheLimits;
};

/** The records of a call that share a key. */
type Question = { readonly key: string | undefined; answer: Answer | undefined; isHit: boolean };

/** A record with its question, or with the result that it has without one. */
type Item =
  | { readonly record: StepRecord; readonly question: Question }
  | { readonly record: StepRecord; readonly result: StepResult };

/** Records between two looks at the clock. */
const SLICE_RECORDS = 16;
const WITHOUT_KEY: Readonly<Question> = { key: undefined, answer: MISSING, isHit: false };

export class SystemLookup implements Step {
  readonly #cache: AnswerCache;
  /** Calls ask one after the other, so that each finds the answers of the others in the cache. */
  readonly #turn: Semaphore;
  readonly #warn: (text: string) => void;
  readonly #untypedShapeOf: (shape: Shape) => Shape;
  readonly #typedShapeOf = new WeakMap<FieldType, (shape: Shape) => Shape>();

  constructor(
    private readonly finder: Finder,
    private readonly settings: Settings,
    private readonly context: StepContext,
  ) {
    this.#cache = context.keep("answers", () => new AnswerCache(settings.cache));
    this.#turn = context.keep("turn to ask", () => new Semaphore(1));
    this.#warn = warnOnce(context.status, context.clock);
    this.#untypedShapeOf = cachedByShape((shape) => withoutFields(shape, [settings.into]));
  }

  async call(records: RecordList, signal: AbortSignal): Promise<readonly StepResult[]> {
    // A batch can have only misses that need no statement.
    if ("rowType" in this.finder && this.finder.rowType === undefined) await this.probe(signal);
    const questions = new Map<string, Question>();
    const items = await inSlices(this.context, this.#toItems(records, questions));
    const open = this.#answerFromCache([...questions.values()]);
    try {
      if (open.length > 0) await this.#turn.run(() => this.#ask(open, questions, signal));
    } catch (error) {
      if (!(error instanceof StepUnavailableError)) throw error;
      // A system with a rate limit may never answer a whole batch, so the answered records keep their results.
      const results = await inSlices(this.context, this.#toResults(records, items));
      const Failure = error instanceof PermanentError ? PermanentError : StepUnavailableError;
      throw Object.assign(new Failure(error.message, results, error.address), { cause: error });
    }
    return await inSlices(this.context, this.#toResults(records, items)) as StepResult[];
  }

  probe(signal: AbortSignal): Promise<void> {
    return this.finder.probe(signal);
  }

  close(): Promise<void> {
    return this.finder.close();
  }

  *#toItems(records: RecordList, questions: Map<string, Question>): Work<Item[]> {
    const nowMs = this.context.clock.wall();
    const items: Item[] = [];
    for (let i = 0; i < records.length; i++) {
      if (i % SLICE_RECORDS === 0) yield;
      const record = records.at(i);
      if (record.isLarge) yield* record.prepareJson();
      try {
        items.push(this.#toItem(record, nowMs, questions));
      } catch (error) {
        items.push({ record, result: toRejection(error) });
      }
    }
    return items;
  }

  #toItem(record: StepRecord, nowMs: number, questions: Map<string, Question>): Item {
    if (isRemoval(record)) return { record, result: { kind: "outputs", records: [record] } };
    const key = this.finder.keyOf(new EvaluationContext(record, nowMs, this.#warn));
    if (key === undefined) return { record, question: WITHOUT_KEY };
    let question = questions.get(key);
    if (question === undefined) {
      question = { key, answer: undefined, isHit: false };
      questions.set(key, question);
    }
    return { record, question };
  }

  /** Returns the questions that stay open. */
  #answerFromCache(questions: readonly Question[]): Question[] {
    const now = this.context.clock.monotonic();
    for (const question of questions) {
      question.answer = this.#cache.get(question.key as string, now);
      question.isHit = question.answer !== undefined;
    }
    return questions.filter(({ isHit }) => !isHit);
  }

  async #ask(
    open: readonly Question[],
    questions: ReadonlyMap<string, Question>,
    signal: AbortSignal,
  ): Promise<void> {
    const keys = this.#answerFromCache(open).map(({ key }) => key as string);
    if (keys.length === 0) return;
    const askedAt = this.context.clock.monotonic();
    await this.finder.find(keys, (key, answer) => {
      (questions.get(key) as Question).answer = answer;
      this.#cache.set(key, answer, askedAt);
    }, signal);
  }

  /** A record whose question has no answer gets no result. Nor do those behind outputs that fill a round. */
  *#toResults(records: RecordList, items: readonly Item[]): Work<(StepResult | undefined)[]> {
    const outputs = new Outputs(records);
    const results: (StepResult | undefined)[] = [];
    const counts = { hits: 0, misses: 0 };
    let growthBytes = 0;
    for (let i = 0; i < items.length && growthBytes < DELIVERY_LIMITS.roundGrowthBytes; i++) {
      if (i % SLICE_RECORDS === 0) yield;
      const item = items[i] as Item;
      const result = "result" in item ? item.result : this.#resultOf(item.record, item.question);
      results.push(result && outputs.add(i, item.record, result));
      if (result !== undefined) growthBytes += growthOf(result, item.record.size);
      if (result === undefined || "result" in item || item.question === WITHOUT_KEY) continue;
      counts[item.question.isHit ? "hits" : "misses"]++;
    }
    results.length = items.length;
    this.context.status.countCacheUse(counts);
    return results;
  }

  #resultOf(record: StepRecord, { key, answer }: Question): StepResult | undefined {
    switch (answer?.kind) {
      case undefined:
        return undefined;
      case "found":
        return this.#enrich(record, answer.json, answer.type);
      case "missing":
        if (this.settings.isMissDead) return rejected(this.finder.describeMiss(key));
        return this.#enrich(record, "null", this.finder.rowType);
      case "failed":
        return { kind: "failed", error: answer.error, isRetryable: answer.isRetryable === true };
    }
  }

  #enrich(record: StepRecord, json: string, type: FieldType | undefined): StepResult {
    try {
      const output = withRow(record, this.settings.into, json);
      output.adoptShape(this.#shapeOf(record.shape, type));
      return { kind: "outputs", records: [output] };
    } catch (error) {
      return toRejection(error);
    }
  }

  #shapeOf(shape: Shape | undefined, type: FieldType | undefined): Shape | undefined {
    const { into: name } = this.settings;
    // A shape cannot give a type to one field of an object whose other fields are unknown.
    if (type === undefined || name.includes(".")) return shape && this.#untypedShapeOf(shape);
    let shapeOf = this.#typedShapeOf.get(type);
    if (shapeOf === undefined) {
      const fields = [{ name, type, isNullable: true, isFoundRow: true } as const];
      shapeOf = cachedByShape((it) => withDerived(this.#untypedShapeOf(it), fields));
      this.#typedShapeOf.set(type, shapeOf);
    }
    return shapeOf(shape ?? NO_SHAPE);
  }
}

/** A delete has only the key of its row, and must reach the sink even if the row that it referred to is gone. */
function isRemoval(record: StepRecord): boolean {
  const op = record.mayBeChange ? record.change.op : undefined;
  return op === "delete" || op === "truncate" || isTombstone(record);
}

function toRejection(error: unknown): StepResult {
  if (isRecordError(error)) return rejected(error.message);
  throw error;
}
