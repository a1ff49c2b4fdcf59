/** The state of `poll` from its start to its stop, and the records and positions that it hands over. */
import { Buffer } from "node:buffer";
import { type Millis, NO_BYTES, STEP_LIMITS } from "../../../base/mod.ts";
import type { PartitionRead, ResumePoint, SourceRecord, StepContext } from "../../../steps/step.ts";
import { HTTP_STEP_LIMITS } from "../limits.ts";
import type { Item } from "./page_content.ts";
import type { PageCursor } from "./page_request.ts";
import type { PollOptions } from "./poll_options.ts";
import { prefixDigests, without } from "./poll_position.ts";
import { NO_SCAN, NOTHING_KNOWN } from "./poll_scan.ts";
import { type PollState, PollStates, resumesAtPage, START } from "./poll_state.ts";
import { Slices } from "../../../steps/in_slices.ts";
import { baseNumber } from "../../../steps/numbering.ts";
import { reportReadAgain } from "../../../steps/read_again.ts";

const EDITED = "the options that select its items have changed";

export class PollRun {
  state: PollState;
  /** When the next poll starts, on the monotonic clock. */
  dueAt: Millis = 0;
  readonly #states: PollStates;
  #sequence: bigint;
  /** The latest one that was handed over. */
  #point: ResumePoint | undefined;

  /** `previous`: the run that has ended for a new secret, or by a failure. */
  constructor(
    private readonly options: PollOptions,
    private readonly context: StepContext,
    private readonly read: PartitionRead,
    previous: PollRun | undefined,
  ) {
    const { from } = read;
    this.#states = new PollStates(options, context);
    const before = previous && previous.#point;
    const continues = before !== undefined && from?.sequence === before.sequence;
    const stored = from && (options.resume || continues)
      ? this.#states.decode(from.position)
      : undefined;
    if (continues && stored !== undefined) this.dueAt = previous?.dueAt ?? 0;
    const adopted = stored && this.#adopt(stored);
    this.state = adopted ?? this.#start;
    if (options.resume && from?.position.length && adopted === undefined) this.report(EDITED);
    this.#point = from;
    this.#sequence = baseNumber("records", context.clock.wall(), from, read.progress);
  }

  /** Whether a run on another node would deliver only new items. Within a poll, a cursor may work only once. */
  get isResumable(): boolean {
    const { place, seen } = this.state;
    return this.options.resume && this.dueAt > 0 && seen.count <= HTTP_STEP_LIMITS.pollKnownItems &&
      this.#states.findObstacle(place) === undefined;
  }

  get hasDelivered(): boolean {
    return this.#point !== undefined;
  }

  /** Forgets what was read. Only `resume: false`, which asks for that, needs no reason. */
  reset(reason: string | undefined): void {
    this.state = this.#start;
    if (reason !== undefined) this.report(reason);
  }

  /** Says why the first page is read again. */
  report(reason: string): void {
    const input = `the API of ${new URL(this.options.url).host}`;
    reportReadAgain(this.context.status, "pages", { input, reason });
  }

  get #start(): PollState {
    return { ...START, scan: resumesAtPage(this.options) ? undefined : NO_SCAN };
  }

  /** Undefined if the state does not fit the options, which can have changed since it was stored. */
  #adopt(stored: PollState): PollState | undefined {
    const { since, order } = this.options;
    if (resumesAtPage(this.options)) {
      const isBetweenScans = stored.scan !== undefined && stored.place.kind === "first";
      return isBetweenScans ? undefined : { ...stored, scan: undefined };
    }
    // The time of another account would skip items.
    if (stored.isDoubtful && since) return undefined;
    if (stored.scan !== undefined) {
      if (!stored.isDoubtful) return stored;
      return { ...START, scan: { ...NO_SCAN, known: stored.scan.known } };
    }
    if (order !== "newest_first") return undefined;
    // The older pages are read to their end first. Then the former first page is what is known.
    const items = stored.head?.map((digest) => ({ digest })) ?? [];
    const scan = stored.place.kind === "first"
      ? NO_SCAN
      : { ...NO_SCAN, found: { ...NOTHING_KNOWN, items, forgotten: "any" as const }, startedAt: 0 };
    return { ...stored, head: undefined, scan };
  }

  /** Pushes the items of the page at `state.place` that were not seen. */
  async pushNew(
    items: readonly Item[],
    digests: readonly string[],
    wasSeen: readonly boolean[],
  ): Promise<void> {
    const { state } = this;
    const obstacle = this.#checkStorable(state.place);
    const earlier = this.#point?.position ?? NO_BYTES;
    const slices = new Slices(this.context);
    const moved = state.scan ? await slices.run(without(state.seen.digests, digests)) : [];
    const prefixOf = prefixDigests(digests);
    let [records, bytes]: [SourceRecord[], number] = [[], 0];
    const flush = async () => {
      const last = records.at(-1);
      if (last === undefined) return;
      await this.read.push(records);
      this.#point = { sequence: last.sequence, position: last.position };
      [records, bytes] = [[], 0];
    };
    for (const [i, item] of items.entries()) {
      if (wasSeen[i]) continue;
      const encode = () =>
        this.#states.encode(state, {
          digests,
          count: i + 1,
          wasSeen,
          prefix: prefixOf(i + 1),
          moved,
        });
      records.push(
        new PolledRecord(++this.#sequence, item, () => obstacle ? earlier : encode()),
      );
      bytes += item.text.length;
      if (records.length >= STEP_LIMITS.pushRecords || bytes >= STEP_LIMITS.pushBytes) {
        await flush();
        if (slices.isOver()) await slices.pause();
      }
    }
    await flush();
  }

  /** Returns why no position can name the page, and warns of that. */
  #checkStorable(place: PageCursor): string | undefined {
    const obstacle = this.#states.findObstacle(place);
    if (obstacle !== undefined && this.options.resume) {
      this.context.status.report({
        kind: "warning",
        code: "repeats_possible",
        key: "position",
        text:
          `the URL or cursor of a page ${obstacle} and is not stored, so a restart reads earlier pages again`,
      });
    }
    return obstacle;
  }

  /** Stores what has changed since the last record. */
  mark(): void {
    const point = this.#point;
    if (point === undefined) return;
    const { scan, head, place } = this.state;
    // Resuming at the page of the last record is safer than at a cursor past the end. A delta link is made for that.
    const state = scan || place.kind === "delta" ? this.state : this.#states.decode(point.position);
    if (state === undefined || (!scan && state.isDoubtful)) return;
    if (this.#checkStorable(state.place)) return;
    const position = this.#states.encode({ ...state, head, scan });
    if (Buffer.compare(position, point.position) === 0) return;
    this.read.progress?.mark(position);
    this.#point = { ...point, position };
  }
}

/** The position is computed on demand, since only that of the last record of a push is stored. */
class PolledRecord implements SourceRecord {
  readonly payload: Uint8Array;
  declare readonly error?: string;
  #position: Uint8Array | undefined;

  constructor(
    readonly sequence: bigint,
    { text, error }: Item,
    private readonly getPosition: () => Uint8Array,
  ) {
    this.payload = Buffer.from(text);
    if (error !== undefined) this.error = error;
  }

  get position(): Uint8Array {
    return this.#position ??= this.getPosition();
  }
}
