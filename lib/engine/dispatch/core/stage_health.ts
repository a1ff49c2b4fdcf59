import type { Millis } from "../../../base/mod.ts";

/** Why the records of a stage wait. `since` is on the wall clock. */
export type Blockage = { readonly reason: string; readonly since: Millis };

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
  #lateCount = 0;
  /** Records that the services have accepted or refused. */
  verdictCount = 0;
  processedCount = 0;
  /** Failed attempts. */
  errorCount = 0;
  deadLetterCount = 0;
  /** Without a success in between, and without replayed ones. */
  deadLettersInARow = 0;
  /** Records that were sent again because they had overtaken a retried one. */
  repeatedCount = 0;
  /** Records that an edit has led to the stage after later ones. */
  reroutedCount = 0;
  /** Records that were sent again because their parts have changed between two attempts. */
  reshapedCount = 0;
  /** Records of an unanswered request that a new attempt could not make again. */
  rekeyedCount = 0;
  lastError: StageError | undefined;
  warning: string | undefined;

  get state(): StageState {
    return this.#state;
  }

  /** Only `resume` ends a pause. */
  block(kind: BlockedKind, reason: string, wallMs: Millis): void {
    const state = this.#state;
    if (state.kind === "paused" && kind !== "paused") return;
    this.#state = { kind, reason, since: state.kind === "flowing" ? wallMs : state.since };
  }

  /** Ends the blockage if it is of one of these kinds. */
  resume(...kinds: readonly BlockedKind[]): void {
    if (kinds.some((kind) => kind === this.#state.kind)) this.#state = FLOWING;
  }

  onVerdict(): void {
    this.verdictCount++;
    if (this.#state.kind === "failing") this.#state = FLOWING;
  }

  onSuccess(): void {
    this.onVerdict();
    this.processedCount++;
    this.deadLettersInARow = 0;
  }

  /** In the tail of a pass. `lastFailures`: after the last record that it has processed. */
  onPass(processed: number, lastFailures: number): void {
    this.processedCount += processed;
    this.deadLettersInARow = (processed > 0 ? 0 : this.deadLettersInARow) + lastFailures;
  }

  /** An attempt has failed. */
  onError(message: string, wallMs: Millis): void {
    this.errorCount++;
    this.lastError = { message, at: wallMs };
  }

  /** A record of an ordered stage has succeeded after a later one. */
  onLateSuccess(wallMs: Millis): void {
    const count = ++this.#lateCount;
    this.warning = `${count} ${count === 1 ? "record was" : "records were"} delivered out of ` +
      "order: the sink failed on them, and took a later record that was sent to test for an outage";
    this.lastError = { message: this.warning, at: wallMs };
  }

  onOutage(error: string, wallMs: Millis): void {
    this.block("failing", `the service fails on every record: ${error}`, wallMs);
  }
}
