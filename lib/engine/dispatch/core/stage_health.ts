import type { FailureKind, Millis } from "../../../base/mod.ts";
import { FailureStreaks } from "./failure_streaks.ts";
import { describeRepeat, type RepeatReason } from "./repeat_reasons.ts";

/** Why the records of a stage wait. `since` is on the wall clock. */
export type Blockage = {
  readonly reason: string;
  readonly failureKind?: FailureKind | undefined;
  readonly since: Millis;
};

export type StageError = { readonly message: string; readonly at: Millis };

export type StageState =
  | { readonly kind: "flowing" }
  | Blockage & {
    readonly kind:
      | "paused"
      | "no_majority"
      | "no_service"
      | "unreachable"
      /** The services respond, but break on every record. */
      | "failing";
  };

type BlockedKind = Exclude<StageState["kind"], "flowing">;

const FLOWING: StageState = { kind: "flowing" };

/** The state of a stage, and what it has done since the start of the node. */
export class StageHealth {
  #state = FLOWING;
  readonly #repeats = new Map<RepeatReason, number>();
  /** Records that the services have accepted or refused. */
  verdictCount = 0;
  processedCount = 0;
  /** Failed attempts. */
  errorCount = 0;
  deadLetterCount = 0;
  readonly streaks: FailureStreaks = new FailureStreaks();
  lastError: StageError | undefined;

  get state(): StageState {
    return this.#state;
  }

  /** The records that were, or may have been, repeated or out of order. */
  get repeats(): ReadonlyMap<RepeatReason, number> {
    return this.#repeats;
  }

  countRepeats(reason: RepeatReason, count: number): void {
    if (count > 0) this.#repeats.set(reason, (this.#repeats.get(reason) ?? 0) + count);
  }

  /** Only `resume` ends a pause. */
  block(kind: BlockedKind, reason: string, wallMs: Millis, failureKind?: FailureKind): void {
    const state = this.#state;
    if (state.kind === "paused" && kind !== "paused") return;
    const since = state.kind === "flowing" ? wallMs : state.since;
    this.#state = { kind, reason, since, ...failureKind && { failureKind } };
  }

  /** Ends the blockage if it is of one of these kinds. */
  resume(...kinds: readonly BlockedKind[]): void {
    if (kinds.some((kind) => kind === this.#state.kind)) this.#state = FLOWING;
  }

  onVerdict(count: number = 1): void {
    this.verdictCount += count;
    if (this.#state.kind === "failing") this.#state = FLOWING;
  }

  onSuccess(count: number): void {
    this.onVerdict(count);
    this.processedCount += count;
  }

  /** An attempt has failed. */
  onError(message: string, wallMs: Millis): void {
    this.errorCount++;
    this.lastError = { message, at: wallMs };
  }

  /** A record of an ordered stage has succeeded after a later one. */
  onLateSuccess(wallMs: Millis): void {
    this.countRepeats("overtaken", 1);
    const message = describeRepeat("overtaken", this.#repeats.get("overtaken") ?? 0);
    this.lastError = { message, at: wallMs };
  }

  onOutage(error: string, wallMs: Millis): void {
    this.block("failing", `the service fails on every record: ${error}`, wallMs, "failing");
  }
}
