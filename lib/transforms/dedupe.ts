import * as z from "zod";
import { fnv1a, fnv1aOfBytes, type Millis, STEP_LIMITS } from "../base/mod.ts";
import { transform } from "../steps/define_step.ts";
import { checkRecordKey, CONSTANT_KEY, recordKey } from "../steps/options/record_key.ts";
import { duration, integer } from "../steps/options/schema.ts";
import type { StepRecord } from "../model/record/mod.ts";
import {
  type EachRecord,
  type KeptKeys,
  type PassStep,
  PermanentError,
  type SharedKeys,
  StepUnavailableError,
  type TransformContext,
} from "../steps/step.ts";
import { BYTES_PER_KEY, SeenKeys } from "./seen_keys.ts";
import { evaluating, transformEach } from "./transform_each.ts";
import { DeadOriginals } from "./dead_originals.ts";
import { Originals } from "./originals.ts";

const OPTIONS = z.strictObject({
  key: recordKey().meta({
    description: "Field or expression that identifies a record, or a list of them",
  }),
  within: duration().meta({
    description: "Time from the first record with a key, such as `90s`, `10m`, `24h` or `7d`",
  }),
  maxKeys: integer(1, STEP_LIMITS.dedupeKeysMax).default(STEP_LIMITS.dedupeKeys).meta({
    description: `Keys that are remembered; a million take ${BYTES_PER_KEY} MB of memory`,
  }),
});

type Options = z.output<typeof OPTIONS>;

export const DEDUPE = transform({
  name: "dedupe",
  summary: "Drops records whose key an earlier record had",
  details:
    `The first record with a key passes, and others count as filtered until \`within\` has passed on the
node's clock. A record that is delivered again is recognized by its id and passes again. After a dead letter, the next record with its key
passes. One that follows while a sink or service still has the first is dropped, and a problem tells you to replay the dead letter.

A record passes if its key is empty:
null, a blank string, or a list of only those. Write \`record.json.?id\` for a field that can be missing. A record
also passes if a service pushes it without a sequence number or idempotency key.

**The keys survive restarts and moves.** A [job](../once.md#continuing) keeps them in its \`--data-dir\`. A node stores a key, and sends it
to all other nodes, about 0.1 s after its record is finished. Until then, a duplicate can pass on another node or after a crash.
Another \`key\` starts without keys. Beyond \`maxKeys\`, or near the memory limit, the oldest are forgotten early, with a warning.
Where no duplicate may ever pass, give a SQL sink a \`key\`.`,
  example: "dedupe: { key: id, within: 10m }",
  options: OPTIONS,
  check: ({ key }) => checkRecordKey(key),
  keys: { expression: (config) => config.get("key") },
  create: (options, context) => {
    if (!options.key.isConstant) return new Dedupe(options, context).step;
    throw new PermanentError(`all records but one would be dropped: the key ${CONSTANT_KEY}`);
  },
});

/** Nothing but null, blank strings and brackets. */
const EMPTY_KEY = /^(?:[[\],]|null|\{\}|" *")*$/;
/** The id of keys of earlier runs. Their records are finished, and do not come again. */
const FINISHED = 0;

const UNNUMBERED = "records without a sequence number or idempotency key are not deduplicated: a " +
  "repeated delivery would look like a duplicate";
const NO_KEY = "the key was empty in every record so far, so duplicates pass; check its fields";
const DEAD_ORIGINAL = "records were filtered as duplicates of one that became a dead letter, so " +
  "its key may be missing in the target; correct and replay the dead letters";
const SLASH = 0x2f;

class Dedupe {
  readonly step: PassStep;
  readonly #seen: SeenKeys;
  readonly #originals: Originals;
  readonly #dead: DeadOriginals;
  readonly #kept: KeptKeys | undefined;
  #shared: SharedKeys | undefined;
  /** Turns monotonic time into wall-clock time that does not jump. */
  readonly #wallOffsetMs: Millis;
  #loaded: Promise<void> | undefined;
  #reading: Promise<void> | undefined;
  #nowMs: Millis = 0;
  #rewindCount: number | undefined;
  #hasKeys = false;
  #hasRecords = false;

  constructor(
    private readonly options: Options,
    private readonly context: TransformContext<"keys">,
  ) {
    const { clock, rng } = context;
    this.#seen = new SeenKeys(options.within, options.maxKeys, rng.next() * 2 ** 32 | 0);
    this.#seen.capacity = Math.min(options.maxKeys, STEP_LIMITS.dedupeKeysMin);
    this.#originals = new Originals(context.backlog);
    this.#dead = new DeadOriginals(() => {
      context.status.report({
        kind: "warning",
        code: "target_differs",
        isEvent: true,
        key: "dead",
        text: DEAD_ORIGINAL,
      });
    });
    context.watchDeadLetters?.((record) => this.#onDeadLetter(record));
    this.#rewindCount = context.backlog?.rewindCount();
    this.#kept = context.keptKeys;
    this.#shared = this.#openShared();
    this.#wallOffsetMs = clock.wall() - clock.monotonic();
    const step = transformEach(
      context,
      evaluating((record, _, values) => {
        const json = options.key.evaluate(values);
        this.#hasRecords = true;
        if (EMPTY_KEY.test(json)) return [record];
        this.#hasKeys = true;
        const id = idOf(record);
        if (id === undefined) values.warn(UNNUMBERED);
        return id === undefined || this.#isFirst(json, id, record) ? [record] : [];
      }),
      (count, _, pass) => this.#around(count, pass),
    );
    this.step = {
      ...step,
      join: (count, signal, pass) => step.join(count, signal, (each) => pass(this.#watch(each))),
    };
  }

  /** The engine reports a dead letter only after its batch, which can have the corrected record too. */
  #watch(each: EachRecord): EachRecord {
    let count = 0;
    return (record, work) => {
      for (let it; (it = work.refused?.[count]) !== undefined; count++) this.#onDeadLetter(it);
      return each(record, work);
    };
  }

  #openShared(): SharedKeys | undefined {
    const { options: { within, maxKeys }, context: { backlog } } = this;
    return backlog?.openKeys({ withinMs: within, maxKeys });
  }

  async #around<T>(count: number, pass: () => Promise<T>): Promise<T> {
    const { clock, status, backlog } = this.context;
    this.#nowMs = clock.monotonic() + this.#wallOffsetMs;
    await (this.#loaded ??= this.#load());
    const rewindCount = backlog?.rewindCount();
    if (rewindCount !== this.#rewindCount) this.#forget();
    this.#rewindCount = rewindCount;
    await (this.#reading ??= this.#readShared().finally(() => this.#reading = undefined));
    this.#makeRoom(count);
    const outcome = await pass().finally(() => this.#shared?.endCall());
    await this.#originals.secure();
    if (backlog?.rewindCount() !== rewindCount) {
      this.#forget();
      throw new StepUnavailableError("a partition has moved, so the records are compared again");
    }
    const isIncomplete = this.#nowMs < this.#seen.isIncompleteUntil;
    status.report({
      kind: "warning",
      code: "duplicates_pass",
      key: "maxKeys",
      text: isIncomplete ? this.#explainForgetting() : undefined,
    });
    if (this.#hasRecords) {
      const text = this.#hasKeys ? undefined : NO_KEY;
      status.report({
        kind: "warning",
        code: "field_missing",
        key: "key",
        text,
        isProvisional: true,
      });
    }
    return outcome;
  }

  /** A later `split` has added to the key of the record that this step has seen. */
  #onDeadLetter(record: StepRecord): void {
    this.#kept?.onDeadLetter(record);
    const { idempotencyKey: key } = record;
    for (let length = 0; length <= key.length; length++) {
      if (length > 0 && length < key.length && key[length] !== SLASH) continue;
      const id = idOf(record, key.subarray(0, length));
      if (id === undefined) continue;
      this.#dead.onDeadLetter(id);
      this.#shared?.onDeadLetter(id);
    }
  }

  #forget(): void {
    this.#seen.clear();
    this.#shared = this.#openShared();
  }

  #isFirst(json: string, id: number, record: StepRecord): boolean {
    const seen = this.#seen;
    seen.setKey(json);
    const lane = this.#originals.laneOf(record);
    const firstId = seen.add(id, this.#nowMs, lane);
    if (firstId === undefined || firstId === id || this.#dead.has(firstId)) {
      if (firstId !== undefined) seen.replaceFirst(id, lane);
      if (firstId !== id) this.#kept?.add(seen.key, this.#nowMs, record);
      this.#shared?.add(seen.key, firstId === undefined ? this.#nowMs : seen.first.seenAt, id);
      return true;
    }
    this.#dead.onDuplicateOf(firstId);
    const { first } = this.#seen;
    // One more, since the times are rounded.
    if (first.lane !== lane) this.#originals.add(first.lane, first.seenAt - this.#wallOffsetMs + 1);
    return false;
  }

  async #load(): Promise<void> {
    const take = (key: Uint8Array, seenAt: Millis): void => this.#take(key, seenAt, FINISHED);
    await this.#kept?.load(this.#nowMs - this.options.within, take);
  }

  async #readShared(): Promise<void> {
    await this.#shared?.readNew((key, seenAt, id) => this.#take(key, seenAt, id));
  }

  /** Adds the key of a finished record. */
  #take(key: Uint8Array, seenAt: Millis, id: number): void {
    const seen = this.#seen;
    if (seenAt + this.options.within <= this.#nowMs) return;
    if (seen.size >= seen.capacity) this.#makeRoom(STEP_LIMITS.pushRecords);
    seen.key.set(key);
    seen.add(id, this.#nowMs, 0, Math.min(seenAt, this.#nowMs));
  }

  /** Lets the table grow, in steps, while the node has memory for it. */
  #makeRoom(count: number): void {
    const seen = this.#seen;
    const wanted = Math.min(this.options.maxKeys, seen.size + count + STEP_LIMITS.dedupeKeysMin);
    // Calls overlap, so the table grows before it is full.
    if (wanted - seen.capacity < 1 + (wanted < this.options.maxKeys ? HALF_STEP : 0)) return;
    const freeBytes = this.context.freeMemoryBytes?.() ?? Infinity;
    if ((wanted - seen.capacity) * BYTES_PER_KEY <= freeBytes) seen.capacity = wanted;
  }

  #explainForgetting(): string {
    const { capacity } = this.#seen;
    return capacity === this.options.maxKeys
      ? `more than ${capacity} keys came within the time, so duplicates can pass; raise maxKeys ` +
        "or shorten within"
      : `memory is near its limit, so only ${capacity} keys are kept and duplicates can pass; ` +
        "raise the memory limit or shorten within";
  }
}

const HALF_STEP = STEP_LIMITS.dedupeKeysMin / 2;

/** A hash: if two records share it, a duplicate passes. Undefined for a record without an id. */
export function idOf(
  record: StepRecord,
  idempotencyKey: Uint8Array = record.idempotencyKey,
): number | undefined {
  const { sourceId, partition, sequenceNumber } = record;
  if (sequenceNumber === 0n && idempotencyKey.length === 0) return undefined;
  const text = `${sourceId}/${partition}/${sequenceNumber}/`;
  const id = fnv1aOfBytes(idempotencyKey, fnv1a(text));
  return id === FINISHED ? 1 : id;
}
