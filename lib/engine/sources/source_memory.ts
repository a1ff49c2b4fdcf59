import { MEMORY_LIMITS } from "../../base/mod.ts";
import type { MemoryBudget, MemoryClaim } from "../../base/memory/mod.ts";
import type { ReadMemory } from "../../steps/mod.ts";

/** What a push knows of the memory that its source holds. */
export interface HeldRead {
  /** Whether others wait for that memory. The records are then accepted although the pipeline is full. */
  readonly isPressed: boolean;
  /** A signal that is aborted when `isPressed` becomes true, or when the run ends. */
  readonly pressed: AbortSignal;
}

/** The claim of one run of a source on the memory of its node. */
export class SourceMemory implements ReadMemory, HeldRead {
  readonly #claim: MemoryClaim;
  #pressed = new AbortController();
  #isPressed = false;

  /** `waitForRoom` resolves when the pipelines of the source have room, or when `signal` is aborted. */
  constructor(
    private readonly budget: MemoryBudget,
    private readonly signal: AbortSignal,
    private readonly waitForRoom: () => Promise<void>,
  ) {
    this.#claim = budget.open("read", () => {
      this.#isPressed = true;
      this.#pressed.abort();
    });
    signal.addEventListener("abort", this.#onAbort);
  }

  get mostBytes(): number {
    return this.budget.mostBytes;
  }

  get isPressed(): boolean {
    return this.#isPressed;
  }

  get pressed(): AbortSignal {
    return this.#pressed.signal;
  }

  async reserve(bytes: number): Promise<void> {
    const moreBytes = Math.ceil(bytes) - this.#claim.getBytes();
    if (moreBytes > 0) await this.#claim.take(moreBytes, this.signal);
  }

  lower(bytes: number): void {
    const lessBytes = this.#claim.getBytes() - Math.ceil(bytes);
    if (lessBytes > 0) this.#claim.add(-lessBytes);
  }

  async finish(keptBytes = 0): Promise<void> {
    this.lower(keptBytes);
    if (!this.#isPressed || this.signal.aborted) return;
    this.#isPressed = false;
    this.#pressed = new AbortController();
    // The pipeline can be above its limit by this one read, and no more.
    const room = this.waitForRoom();
    const giveUp = (): void => this.lower(0);
    this.pressed.addEventListener("abort", giveUp);
    await room;
    this.pressed.removeEventListener("abort", giveUp);
  }

  /** A source that has pushed a small read can be idle for long. */
  onPushed(): void {
    if (this.#claim.getBytes() <= MEMORY_LIMITS.smallBytes) this.lower(0);
  }

  close(): void {
    this.signal.removeEventListener("abort", this.#onAbort);
    this.#claim.close();
  }

  readonly #onAbort = (): void => this.#pressed.abort();
}
