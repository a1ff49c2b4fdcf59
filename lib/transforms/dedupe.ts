import * as z from "zod";
import { fnv1a, fnv1aOfBytes, type Millis, STEP_LIMITS } from "../base/mod.ts";
import { transform } from "../steps/define_step.ts";
import { checkRecordKey, CONSTANT_KEY, recordKey } from "../steps/options/record_key.ts";
import { duration, integer } from "../steps/options/schema.ts";
import type { StepRecord } from "../model/record/mod.ts";
import {
  type KeptKeys,
  type PassStep,
  PermanentError,
  StepUnavailableError,
  type TransformContext,
} from "../steps/step.ts";
import { BYTES_PER_KEY, SeenKeys } from "./seen_keys.ts";
import { evaluating, transformEach } from "./transform_each.ts";
import { DeadOriginals } from "./dead_originals.ts";
import { Originals } from "./originals.ts";
import { UnknownKeys } from "./unknown_keys.ts";

const OPTIONS = z.strictObject({
  key: recordKey().meta({
    description: "Field or expression that identifies a record, or a list of them",
  }),
  within: duration().meta({
    description: "Time from the first record with a key, such as `90s`, `10m`, `24h` or `7d`",
  }),
  maxKeys: integer(1, STEP_LIMITS.dedupeKeysMax).default(STEP_LIMITS.dedupeKeys).meta({
    description: `Keys that are remembered; a million take ${BYTES_PER_KEY} MB`,
  }),
});

type Options = z.output<typeof OPTIONS>;

export const DEDUPE = transform({
  name: "dedupe",
  summary: "Drops records whose key an earlier record had",
  details:
    `The first record with a key passes, and others count as filtered until \`within\` has passed on the
node's clock. A record that is delivered again is recognized by its id and passes again. The key of a dead letter
stays known, so a corrected record is dropped too; a warning then tells you to replay the dead letter.

For several fields, write a list: \`key: [shop, id]\`. A record passes if its key is empty:
null, a blank string, or a list of only those. Write \`record.json.?id\` for a field that can be missing. A record
also passes if a service pushes it without a sequence number or idempotency key. A key that is the same for every
record is refused.

**On a node, the keys are in memory.** Nodes do not share them. They are lost at a restart, when this step changes,
and when a partition moves to another node. A [job](../once.md#continuing) keeps them in its \`--data-dir\`.
Beyond \`maxKeys\`, or when the node nears its memory limit, the oldest are forgotten early. In all
these cases the step warns that duplicates can pass, and no record is lost. Where that must never happen, use the \`key\` of a
[postgres](postgres.md) or [sqlite](sqlite.md) sink.`,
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
  readonly #unknown: UnknownKeys | undefined;
  /** Turns monotonic time into wall-clock time that does not jump. */
  readonly #wallOffsetMs: Millis;
  #loaded: Promise<void> | undefined;
  #nowMs: Millis = 0;
  #rewindCount: number | undefined;
  #hasKeys = false;
  #hasRecords = false;

  constructor(
    private readonly options: Options,
    private readonly context: TransformContext<"keys">,
  ) {
    const { clock, rng, mode, pipelineId, stageId } = context;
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
    this.#kept = mode.job?.keptKeys?.(pipelineId, stageId);
    this.#unknown = mode.job
      ? undefined
      : context.backlog && new UnknownKeys(context.backlog, options.within);
    this.#wallOffsetMs = clock.wall() - clock.monotonic();
    this.step = transformEach(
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
  }

  async #around<T>(count: number, pass: () => Promise<T>): Promise<T> {
    const { clock, status, backlog } = this.context;
    this.#nowMs = clock.monotonic() + this.#wallOffsetMs;
    await (this.#loaded ??= this.#load());
    this.#makeRoom(count);
    const rewindCount = backlog?.rewindCount();
    if (count > 0) this.#unknown?.check(this.#nowMs);
    if (rewindCount !== this.#rewindCount) this.#forget();
    this.#rewindCount = rewindCount;
    const outcome = await pass();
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
    status.report({
      kind: "warning",
      code: "repeats_possible",
      key: "unknown",
      text: this.#unknown?.warningAt(this.#nowMs),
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
    const { idempotencyKey: key } = record;
    for (let length = 0; length <= key.length; length++) {
      if (length > 0 && length < key.length && key[length] !== SLASH) continue;
      const id = idOf(record, key.subarray(0, length));
      if (id !== undefined) this.#dead.onDeadLetter(id);
    }
  }

  #forget(): void {
    if (this.#seen.size > 0) {
      this.#unknown?.note("the keys were lost when a partition moved", this.#nowMs);
    }
    this.#seen.clear();
  }

  #isFirst(json: string, id: number, record: StepRecord): boolean {
    this.#seen.setKey(json);
    const lane = this.#originals.laneOf(record);
    const firstId = this.#seen.add(id, this.#nowMs, lane);
    if (firstId === undefined) this.#kept?.add(this.#seen.key, this.#nowMs, record);
    if (firstId === undefined || firstId === id) return true;
    this.#dead.onDuplicateOf(firstId);
    const { first } = this.#seen;
    // One more, since the times are rounded.
    if (first.lane !== lane) this.#originals.add(first.lane, first.seenAt - this.#wallOffsetMs + 1);
    return false;
  }

  async #load(): Promise<void> {
    let count = 0;
    await this.#kept?.load(this.#nowMs - this.options.within, (key, seenAt) => {
      if (count++ % STEP_LIMITS.pushRecords === 0) this.#makeRoom(STEP_LIMITS.pushRecords);
      this.#seen.key.set(key);
      this.#seen.add(FINISHED, Math.min(seenAt, this.#nowMs));
    });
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
