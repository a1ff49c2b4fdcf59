import type { Collection, Db } from "mongodb";
import { messageOf, STEP_LIMITS } from "../../base/mod.ts";
import { InvalidJsonError, RecordError, type RecordList } from "../../model/record/mod.ts";
import { ValueCounts } from "../../steps/value_counts.ts";
import { inSlices, type Work } from "../../steps/in_slices.ts";
import { findTargets } from "../../steps/options/template.ts";
import { Answers } from "../../steps/servers/answers.ts";
import type { ServerLink } from "../../steps/servers/server_link.ts";
import {
  DONE,
  PermanentError,
  rejected,
  type SinkContext,
  startsAfresh,
  type Step,
  type StepResult,
  StepUnavailableError,
} from "../../steps/step.ts";
import { bulkWrite } from "./bulk_write.ts";
import { codeOf, CODES, linkTo } from "./client.ts";
import { type CollectionFacts, readFacts } from "./collection_facts.ts";
import { Documents } from "./documents.ts";
import { type Claim, InsertIds } from "./insert_ids.ts";
import { prepareIndex } from "./key_index.ts";
import { toInsert, toKeyedWrite, type Write } from "./operations.ts";
import { type Options, PART_OF_NAME } from "./options.ts";
import { checkTypes } from "./type_check.ts";

const TARGET_CODES: readonly unknown[] = [CODES.unauthorized, CODES.invalidName, CODES.view];

type PlacedWrite = Write & { readonly position: number };

/** The records of one call. */
type Call = {
  readonly answers: Answers;
  /** Counts the typed values that are stored as strings. */
  readonly strings: ValueCounts;
  /** The claims of the inserts, by position. */
  readonly claims: Map<number, Claim>;
  /** Whether the open write is one whose retry stores nothing twice. */
  isRetrySafe: boolean;
};

export class MongoSink implements Step {
  readonly #link: ServerLink<Db>;
  readonly #ids: InsertIds;
  /** The collections whose index is checked. */
  readonly #prepared = new Map<string, CollectionFacts>();

  constructor(
    private readonly options: Options,
    private readonly context: SinkContext<"identifiesRequests">,
  ) {
    this.#link = linkTo(options, context);
    this.#ids = context.keep("insert ids", () => new InsertIds(context.clock, context.rng));
  }

  async call(records: RecordList, signal: AbortSignal): Promise<readonly StepResult[]> {
    const { options: { collection }, context } = this;
    const targets = await inSlices(
      context,
      findTargets(records, collection, PART_OF_NAME, context),
    );
    const answers = new Answers(targets, collection);
    const strings = new ValueCounts("type_doubtful");
    const call: Call = { answers, strings, claims: new Map(), isRetrySafe: false };
    try {
      const writes = await inSlices(context, this.#toWrites(records, call));
      const writing = this.#writeAll(writes, call, signal).catch((error) => {
        // A cancelled call can continue in another process, where its records may get other ids.
        if (call.isRetrySafe && !signal.aborted) this.#reportUnconfirmed(answers);
        throw error;
      });
      return await answers.settle(writing, context.status);
    } finally {
      for (const [position, claim] of call.claims) {
        if (answers.results[position] !== DONE) claim.release();
      }
      if (answers.results.includes(DONE)) strings.report(context.status);
    }
  }

  async probe(signal: AbortSignal): Promise<void> {
    await this.#link.call(signal, (database) => database.command({ ping: 1 }));
  }

  close(): Promise<void> {
    return this.#link.close();
  }

  *#toWrites(records: RecordList, { answers, strings, claims }: Call): Work<PlacedWrite[]> {
    const { options } = this;
    const documents = new Documents(options.key, strings);
    const scope = this.#findScope();
    const writes: PlacedWrite[] = [];
    this.#ids.forgetOldest();
    for (let position = 0; position < records.length; position++) {
      if (position % 100 === 0) yield;
      if (answers.results[position] !== undefined) continue;
      try {
        const record = records.at(position);
        const claim = options.key.length === 0 ? this.#ids.claim(record, scope) : undefined;
        if (claim !== undefined) claims.set(position, claim);
        const write = claim === undefined
          ? toKeyedWrite(record, options, documents)
          : toInsert(record, claim, documents);
        writes.push({ ...write, position });
      } catch (error) {
        if (!(error instanceof RecordError || error instanceof InvalidJsonError)) throw error;
        answers.results[position] = rejected(error.message);
      }
    }
    return writes;
  }

  /** The records of a job without state, or of a replay, are new in each run, whatever their ids are. */
  #findScope(): string {
    const { mode, keep, rng, requestScope, pipelineId } = this.context;
    const isOwnRun = startsAfresh(mode) || mode.job?.isReplay === true;
    const run = isOwnRun ? keep("run", () => rng.next()) : "";
    return `${requestScope?.() ?? pipelineId} ${run}`;
  }

  async #writeAll(all: readonly PlacedWrite[], call: Call, signal: AbortSignal): Promise<void> {
    const { answers } = call;
    let hasStarted = false;
    for (const [name, writes] of Map.groupBy(all, ({ position }) => answers.targetAt(position))) {
      let maxCount = writes.length;
      for (let at = 0; at < writes.length;) {
        if (hasStarted && this.context.isStopping?.()) {
          throw new StepUnavailableError("the node is stopping");
        }
        hasStarted = true;
        const run = takeRun(writes, at, maxCount);
        const count = await this.#link.call(
          signal,
          (database, signal) =>
            this.#write(database.collection(name), run, call, signal)
              .catch((error) => this.#refuseTarget(name, writes.slice(at), answers, error)),
        );
        at += count;
        // The writes after a refused one are sent again, so many refusals need short runs.
        // After a run without any result, its first write is sent alone.
        maxCount = count < run.length ? count + 1 : 4 * maxCount;
      }
    }
  }

  /** Returns how many of the writes have a result. */
  async #write(
    collection: Collection,
    writes: readonly PlacedWrite[],
    call: Call,
    signal: AbortSignal,
  ): Promise<number> {
    const { answers } = call;
    const { status } = this.context;
    const facts = await this.#prepare(collection);
    signal.throwIfAborted();
    const hasKey = this.options.key.length > 0;
    call.isRetrySafe = !hasKey && !facts.isTimeSeries;
    answers.openCount = writes.length;
    const { results, repeatCount } = await bulkWrite(collection, writes, hasKey);
    // After the time limit, the call has ended, and its records belong to a retry.
    signal.throwIfAborted();
    answers.openCount = 0;
    results.forEach((result, i) => answers.results[(writes[i] as PlacedWrite).position] = result);
    status.report({ kind: "warning", key: "unconfirmed", text: undefined });
    status.report({
      kind: "count",
      code: "repeats_absorbed",
      key: "repeats",
      unit: "record",
      count: repeatCount,
      text: "sent before, and not stored again by MongoDB",
    });
    const written = writes.filter((_, i) => results[i] === DONE).map(({ document }) => document);
    for (const notice of checkTypes(collection.collectionName, written, facts)) {
      status.report(notice);
    }
    return results.length;
  }

  /** Replaces the engine's warning of a repeat, which the `_id` of a retry rules out. */
  #reportUnconfirmed(answers: Answers): void {
    if (answers.openCount === 0) return;
    answers.openCount = 0;
    this.context.status.report({
      kind: "warning",
      code: "repeats_possible",
      key: "unconfirmed",
      isProvisional: true,
      text:
        "MongoDB has not confirmed inserts that it may have stored; a retry adds no document, " +
        "but a restart before it can",
    });
  }

  async #prepare(collection: Collection): Promise<CollectionFacts> {
    const { key } = this.options;
    const known = this.#prepared.get(collection.collectionName);
    if (known !== undefined) return known;
    const facts = await readFacts(collection, key);
    if (!facts.isTimeSeries) await prepareIndex(collection, key, this.context.status);
    if (this.#prepared.size >= STEP_LIMITS.openTargets) this.#prepared.clear();
    this.#prepared.set(collection.collectionName, facts);
    return facts;
  }

  #refuseTarget(
    name: string,
    writes: readonly PlacedWrite[],
    answers: Answers,
    error: unknown,
  ): number {
    const cause = this.#explainRefusal(name, error);
    if (cause === undefined) throw error;
    answers.openCount = 0;
    const reason = `MongoDB refuses the collection ${name}: ${cause}`;
    // No change may be skipped.
    if (this.options.deletes) throw new PermanentError(reason);
    for (const { position } of writes) answers.refuseTarget(position, reason);
    return writes.length;
  }

  /** Returns undefined unless the collection itself causes the error. */
  #explainRefusal(name: string, error: unknown): string | undefined {
    const code = codeOf(error);
    const isKeyOnTimeSeries = this.options.key.length > 0 && this.#prepared.get(name)?.isTimeSeries;
    if (isKeyOnTimeSeries && code === CODES.invalidOptions) {
      return "it is a time series, whose documents cannot be replaced; remove key";
    }
    if (!TARGET_CODES.includes(code)) return undefined;
    // The server repeats the command, with the values of other records.
    return messageOf(error).replace(/ to execute command .*/s, "");
  }
}

/** Returns writes for one command, so that each wait for the majority has its own time limit. */
function takeRun(writes: readonly PlacedWrite[], from: number, maxCount: number): PlacedWrite[] {
  const isDelete = (at: number): boolean => {
    const { operation } = writes[at] as Write;
    return "deleteOne" in operation || "deleteMany" in operation;
  };
  const end = Math.min(writes.length, from + maxCount);
  let to = from + 1;
  while (to < end && isDelete(to) === isDelete(from)) to++;
  return writes.slice(from, to);
}
