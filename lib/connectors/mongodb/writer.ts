import {
  type AnyBulkWriteOperation,
  type Collection,
  type Db,
  MongoBulkWriteError,
  MongoServerError,
  type WriteError,
} from "mongodb";
import { messageOf, STEP_LIMITS } from "../../base/mod.ts";
import { InvalidJsonError, RecordError, type RecordList } from "../../model/record/mod.ts";
import { OutputNotices } from "../../steps/changed_values.ts";
import { inSlices, type Work } from "../../steps/in_slices.ts";
import { findTargets } from "../../steps/options/template.ts";
import { Answers } from "../../steps/servers/answers.ts";
import type { ServerLink } from "../../steps/servers/server_link.ts";
import {
  DONE,
  PermanentError,
  rejected,
  type SinkContext,
  type Step,
  type StepResult,
  StepUnavailableError,
} from "../../steps/step.ts";
import { codeOf, CODES, linkTo } from "./client.ts";
import { Documents } from "./documents.ts";
import { prepareIndex } from "./key_index.ts";
import { toOperation } from "./operations.ts";
import { type Options, PART_OF_NAME } from "./options.ts";

/** The errors that a document causes. All others block the stage. */
const DOCUMENT_CODES: ReadonlySet<number> = new Set(Object.values({
  badValue: 2,
  typeMismatch: 14,
  overflow: 15,
  dollarPrefixedName: 52,
  invalidId: 53,
  notSingleValue: 54,
  invalidReference: 55,
  emptyName: 56,
  dottedName: 57,
  noShardKey: 61,
  immutableField: 66,
  validation: 121,
  parallelArrays: 171,
  noIndexKeys: 201,
  tooLarge: 10_334,
  duplicateKey: 11_000,
  pointOutOfRange: 13_027,
  ambiguousName: 16_746,
  invalidGeometry: 16_755,
  hashedArray: 16_766,
  invalidLocation: 16_804,
  languageNotString: 17_261,
  unknownLanguage: 17_262,
  tooLargeAfterUpdate: 17_419,
  tooLargeToUpsert: 17_420,
}));
const TARGET_CODES: readonly unknown[] = [CODES.unauthorized, CODES.invalidName, CODES.view];
const SHOWN_CHARS = 1_000;

type Write = { readonly position: number; readonly operation: AnyBulkWriteOperation };

export class MongoSink implements Step {
  readonly #link: ServerLink<Db>;
  /** The collections whose index is checked. */
  readonly #prepared = new Set<string>();

  constructor(private readonly options: Options, private readonly context: SinkContext) {
    this.#link = linkTo(options, context);
  }

  async call(records: RecordList, signal: AbortSignal): Promise<readonly StepResult[]> {
    const { options: { collection }, context } = this;
    const targets = await inSlices(
      context,
      findTargets(records, collection, PART_OF_NAME, context),
    );
    const answers = new Answers(targets, collection);
    const notices = new OutputNotices();
    const writes = await inSlices(context, this.#toWrites(records, answers, notices));
    try {
      return await answers.settle(this.#writeAll(writes, answers, signal), context.status);
    } finally {
      if (answers.results.includes(DONE)) notices.changed.report(context.status);
    }
  }

  async probe(signal: AbortSignal): Promise<void> {
    await this.#link.call(signal, (database) => database.command({ ping: 1 }));
  }

  close(): Promise<void> {
    return this.#link.close();
  }

  *#toWrites(records: RecordList, { results }: Answers, notices: OutputNotices): Work<Write[]> {
    const documents = new Documents(this.options.key, notices.changed);
    const writes: Write[] = [];
    for (let position = 0; position < records.length; position++) {
      if (position % 100 === 0) yield;
      if (results[position] !== undefined) continue;
      try {
        const record = records.at(position);
        writes.push({ position, operation: toOperation(record, this.options, documents) });
        notices.noteLosses(record.shape);
      } catch (error) {
        if (!(error instanceof RecordError || error instanceof InvalidJsonError)) throw error;
        results[position] = rejected(error.message);
      }
    }
    return writes;
  }

  async #writeAll(all: readonly Write[], answers: Answers, signal: AbortSignal): Promise<void> {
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
            this.#write(database.collection(name), run, answers, signal)
              .catch((error) => this.#refuseTarget(name, writes.slice(at), answers, error)),
        );
        at += count;
        // The writes after a refused one are sent again, so many refusals need short runs.
        maxCount = count < run.length ? count + 1 : 4 * maxCount;
      }
    }
  }

  /** Returns how many of the writes have a result. */
  async #write(
    collection: Collection,
    writes: readonly Write[],
    answers: Answers,
    signal: AbortSignal,
  ): Promise<number> {
    await this.#prepare(collection);
    signal.throwIfAborted();
    const ordered = this.options.key.length > 0;
    let count = writes.length;
    let errors: readonly WriteError[] = [];
    answers.openCount = count;
    try {
      await collection.bulkWrite(writes.map((it) => it.operation), { ordered });
    } catch (error) {
      if (!(error instanceof MongoBulkWriteError)) throw error;
      errors = [error.writeErrors].flat();
      if (errors[0] === undefined || error.result.getWriteConcernError()) throw error;
      const outage = errors.find(({ code }) => !DOCUMENT_CODES.has(code));
      count = ordered ? errors[0].index + 1 : error.insertedCount + errors.length;
      if (outage !== undefined) throw new MongoServerError(outage.toJSON());
    }
    answers.openCount = 0;
    const refusals = new Map(errors.map((it) => [it.index, toRefusal(it)]));
    writes.slice(0, count).forEach(({ position }, i) => {
      answers.results[position] = refusals.get(i) ?? DONE;
    });
    return count;
  }

  async #prepare(collection: Collection): Promise<void> {
    if (this.#prepared.has(collection.collectionName)) return;
    await prepareIndex(collection, this.options.key, this.context.status);
    if (this.#prepared.size >= STEP_LIMITS.openTargets) this.#prepared.clear();
    this.#prepared.add(collection.collectionName);
  }

  #refuseTarget(name: string, writes: readonly Write[], answers: Answers, error: unknown): number {
    if (!TARGET_CODES.includes(codeOf(error))) throw error;
    answers.openCount = 0;
    // The server repeats the command, with the values of other records.
    const cause = messageOf(error).replace(/ to execute command .*/s, "");
    const reason = `MongoDB refuses the collection ${name}: ${cause}`;
    // No change may be skipped.
    if (this.options.deletes) throw new PermanentError(reason);
    for (const { position } of writes) answers.refuseTarget(position, reason);
    return writes.length;
  }
}

/** Returns writes for one command, so that each wait for the majority has its own time limit. */
function takeRun(writes: readonly Write[], from: number, maxCount: number): readonly Write[] {
  const isDelete = (at: number): boolean => {
    const { operation } = writes[at] as Write;
    return "deleteOne" in operation || "deleteMany" in operation;
  };
  const end = Math.min(writes.length, from + maxCount);
  let to = from + 1;
  while (to < end && isDelete(to) === isDelete(from)) to++;
  return writes.slice(from, to);
}

/** The server leaves out the text of an error if it has sent many. */
function toRefusal({ errmsg, code, errInfo }: WriteError): StepResult {
  const details = errInfo?.details === undefined ? "" : `: ${JSON.stringify(errInfo.details)}`;
  const reason = `${errmsg || `error ${code}`}${details}`.slice(0, SHOWN_CHARS).toWellFormed();
  return rejected(`MongoDB refuses the document: ${reason}`);
}
