/**
 * The rule by which all sinks decide whose fault an error is. A record that fails alone while others
 * succeed is a dead letter; what every record gets blocks the stage.
 */
import { forEachAtOnce } from "../base/concurrency.ts";
import { type Message, MessageError, STEP_LIMITS } from "../base/mod.ts";
import { FaultSearch } from "../model/record/mod.ts";
import { DONE, PermanentError, rejected, type StepResult, StepUnavailableError } from "./step.ts";

/** What the answer of a system says about the cause of an error. */
export type ErrorCause =
  /** A record is invalid. */
  | "record"
  /** Nothing certain. The results of other records decide. */
  | "unknown"
  /** The target may need a change, such as a partition. The record waits until a later one succeeds. */
  | "target"
  /** The same records can succeed later, so the retry policy of the stage applies. */
  | "transient"
  /** The write was too large or too slow. Smaller ones are tried, and no record is at fault. */
  | "load";

/** The system has answered a write with an error. */
export class WriteError extends MessageError {
  override readonly name = "WriteError";

  /** `written`: the items that were stored nevertheless. */
  constructor(
    message: string | Message,
    override readonly cause: ErrorCause,
    readonly written: ReadonlySet<Item> = new Set(),
  ) {
    super(message);
  }
}

/** The system may have stored a part of the write, so it is not halved: the error counts for all its records. */
export class WholeWriteError extends WriteError {}

/**
 * A table, topic, URL or file refuses records, and others may not. Its records wait. They become dead letters
 * if it refuses them again after another target has taken a record. A sink with one target blocks, and ends a job.
 */
export class TargetError extends PermanentError {
  /**
   * `refuses`: `some` if the target may take other records. `missing` if it does not exist in the form that the
   * sink needs; no outage looks like that, so an earlier success in the same call counts too.
   */
  constructor(message: string | Message, readonly refuses: "all" | "some" | "missing" = "all") {
    super(message);
  }
}

const UNSENT: StepResult = {
  kind: "failed",
  error: "not sent, since an earlier record has failed",
  isRetryable: true,
  isUnsent: true,
};

/** A record, by its position in the call. */
type Item = number;

/** Of a sink whose records name their targets. */
export type Targets = {
  readonly of: (item: Item) => string;
  /** A write has the items of one target. */
  readonly areSeparate?: boolean;
  /** Targets that may refuse in a row before the call ends; `failingTargets` by default. */
  readonly maxFailing?: number;
};

export interface Writer {
  /**
   * Writes all items, in order, or none. Throws WriteError if the system refuses them, and
   * StepUnavailableError if it does not answer or serves no request.
   */
  write(items: readonly Item[]): Promise<void>;
  /** Makes the same request without any record. If that throws, no record is at fault. */
  writeNothing?(): Promise<void>;
  /** Items of one write; all by default. */
  readonly maxItems?: number;
  readonly targets?: Targets | undefined;
  /** Writes at the same time, in any order; 1 by default. */
  readonly concurrency?: number;
  /** Whether the call ends at a `transient` error, so that no later record passes the one that is retried. */
  readonly isOrdered?: boolean;
  /** That of the step's context. */
  readonly isStopping?: (() => boolean) | undefined;
}

/**
 * Writes the records of a call that have no entry in `results`, halving refused writes until the records at
 * fault are alone. No record is written twice.
 */
export async function writeRecords(
  results: (StepResult | undefined)[],
  writer: Writer,
): Promise<readonly StepResult[]> {
  const call = new SinkCall(results, writer);
  const items: Item[] = [];
  for (let i = 0; i < results.length; i++) if (results[i] === undefined) items.push(i);
  const writes = splitIntoWrites(items, writer);
  try {
    // A record that has waited comes first, and only a write that starts after its failure says something.
    if (writer.targets !== undefined) await call.write(writes.shift() ?? []);
    await forEachAtOnce(writes, writer.concurrency ?? 1, (some) => call.write(some));
    return call.finish();
  } catch (error) {
    if (!(error instanceof StepUnavailableError || error instanceof WriteError)) throw error;
    call.markWaiting();
    const address = error instanceof StepUnavailableError ? error.address : undefined;
    const Kind = error instanceof PermanentError ? PermanentError : StepUnavailableError;
    throw Object.assign(new Kind(error.message, results, address), { cause: error });
  }
}

function splitIntoWrites(
  items: readonly Item[],
  { maxItems = items.length, targets }: Writer,
): (readonly Item[])[] {
  const groups = targets?.areSeparate ? [...Map.groupBy(items, targets.of).values()] : [items];
  return groups.flatMap((group) =>
    Array.from(
      { length: Math.ceil(group.length / maxItems) },
      (_, i) => group.slice(i * maxItems, (i + 1) * maxItems),
    )
  );
}

class SinkCall {
  /** Errors of the records that have failed alone since the last success, by index. */
  readonly #suspects = new Map<number, WriteError>();
  /** By target: the record that it has refused, and those behind it. */
  readonly #waiting = new Map<string, { readonly error: TargetError; readonly items: Item[] }>();
  /** Targets that have refused a record before another one took one. */
  readonly #failing = new Set<string>();
  #hasStarted = false;
  #hasWritten = false;
  /** A record is to be retried, and those behind it wait. */
  #isHalted = false;

  constructor(
    private readonly results: (StepResult | undefined)[],
    private readonly writer: Writer,
  ) {}

  async write(all: readonly Item[]): Promise<void> {
    const search = new FaultSearch(all);
    for (let items; !this.#isHalted && (items = search.next()).length > 0;) {
      const refused = await this.#attempt(items, false);
      search.onAnswered(items.length, refused);
      if (refused.length > 0) search.onFailed(refused.length);
    }
  }

  /** Returns the items among which the cause of a refusal is still to be found. */
  async #attempt(all: readonly Item[], isRepeat: boolean): Promise<readonly Item[]> {
    const items = this.#waiting.size === 0 ? all : all.filter((item) => !this.#joinsWaiting(item));
    if (items.length === 0) return [];
    if (this.#hasStarted && this.writer.isStopping?.()) {
      throw new StepUnavailableError("the node is stopping");
    }
    this.#hasStarted = true;
    const waiting = [...this.#waiting.keys()];
    try {
      await this.writer.write(items);
    } catch (error) {
      return await this.#onError(items, error, isRepeat);
    }
    this.#onWritten(items);
    if (waiting.length > 0) await this.#retry(waiting);
    return [];
  }

  /** No success has followed the remaining suspects: delivery retries them, or finds an outage. */
  finish(): readonly StepResult[] {
    const ofTarget = this.#suspects.values().find(({ cause }) => cause === "target");
    if (ofTarget !== undefined) throw new StepUnavailableError(ofTarget.message);
    for (const [index, { message }] of this.#suspects) this.results[index] = inconclusive(message);
    for (const [target, { error, items }] of this.#waiting) {
      if (error.refuses !== "missing" || !this.#hasWritten) continue;
      for (const index of items) this.results[index] = rejected(error.message);
      this.#waiting.delete(target);
    }
    this.#throwIfWaiting(1);
    if (this.#isHalted) return Array.from(this.results, (result) => result ?? UNSENT);
    return this.results as readonly StepResult[];
  }

  markWaiting(): void {
    for (const { error, items } of this.#waiting.values()) {
      for (const index of items) this.results[index] = waiting(error.message);
    }
    for (const [index, { cause, message }] of this.#suspects) {
      if (cause === "target") this.results[index] = waiting(message);
    }
  }

  #throwIfWaiting(targetCount: number): void {
    const [first] = this.#waiting.values();
    if (this.#waiting.size >= targetCount) throw new StepUnavailableError(first?.error.data);
  }

  #joinsWaiting(item: Item): boolean {
    return this.#waiting.get(this.writer.targets?.of(item) ?? "")?.items.push(item) !== undefined;
  }

  async #retry(targets: readonly string[]): Promise<void> {
    const items = targets.flatMap((target) => {
      const { items = [] } = this.#waiting.get(target) ?? {};
      if (this.#waiting.delete(target)) this.#failing.add(target);
      return items;
    }).sort((a, b) => a - b);
    for (const some of splitIntoWrites(items, this.writer)) await this.write(some);
  }

  #onWritten(items: readonly Item[]): void {
    if (items.length === 0) return;
    this.#hasWritten = true;
    for (const index of items) this.results[index] ??= DONE;
    for (const [index, { message }] of this.#suspects) this.results[index] = rejected(message);
    this.#suspects.clear();
    const isBack = (item: Item) => this.#failing.has(this.writer.targets?.of(item) ?? "");
    // An outage has ended, and may begin again: a rate limit looks like this.
    if (this.#failing.size > 0 && items.some(isBack)) this.#failing.clear();
  }

  async #onError(
    items: readonly Item[],
    error: unknown,
    isRepeat: boolean,
  ): Promise<readonly Item[]> {
    const { targets } = this.writer;
    if (error instanceof TargetError && targets !== undefined) {
      const [target = "", ...others] = new Set(items.map(targets.of));
      if (others.length > 0 || (error.refuses === "some" && items.length > 1)) return items;
      this.#onTargetFailed(target, items, error);
      return [];
    }
    if (!(error instanceof WriteError)) throw error;
    this.#onWritten(items.filter((item) => error.written.has(item)));
    const rest = items.filter((item) => !error.written.has(item));
    if (items.length > 1 && !(error instanceof WholeWriteError)) return rest;
    await this.#onFailedAlone(rest, error, isRepeat);
    return [];
  }

  #onTargetFailed(target: string, items: readonly Item[], error: TargetError): void {
    if (this.#failing.has(target)) {
      for (const index of items) this.results[index] ??= rejected(error.message);
      return;
    }
    if (!this.#waiting.has(target)) this.#waiting.set(target, { error, items: [] });
    for (const item of items) this.#joinsWaiting(item);
    this.#throwIfWaiting(this.writer.targets?.maxFailing ?? STEP_LIMITS.failingTargets);
  }

  async #onFailedAlone(
    items: readonly Item[],
    error: WriteError,
    isRepeat: boolean,
  ): Promise<void> {
    if (items.length === 0) return;
    const { cause, message } = error;
    switch (cause) {
      case "record":
        for (const item of items) this.results[item] = rejected(message);
        return;
      case "transient":
        for (const item of items) this.results[item] = inconclusive(message);
        this.#isHalted = this.writer.isOrdered === true;
        return;
      case "target":
        for (const item of items) this.#suspects.set(item, error);
        return;
      case "load":
        throw error;
      case "unknown":
        if (isRepeat || this.#suspects.size > 0) {
          for (const item of items) this.#suspects.set(item, error);
          return;
        }
        try {
          await this.writer.writeNothing?.();
        } catch (thrown) {
          if (!(thrown instanceof TargetError)) throw thrown;
          return void await this.#onError(items, thrown, true);
        }
        // A deadlock, or the last moment of an outage, must not cost a record.
        return void await this.#attempt(items, true);
      default: {
        const rest: never = cause;
        return rest;
      }
    }
  }
}

function inconclusive(error: string): StepResult {
  return { kind: "failed", error, isRetryable: true, isInconclusive: true };
}

function waiting(error: string): StepResult {
  return { kind: "failed", error, isRetryable: true, isOfTarget: true };
}
