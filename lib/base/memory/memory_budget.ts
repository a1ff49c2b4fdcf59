import { type Cancel, MEMORY_LIMITS, type Millis, type Timers } from "../mod.ts";

/** The measured memory of the process. */
export interface MemoryGauge {
  /** Returns the size of the budget. */
  budgetBytes(): number;
  /** Returns the most that the idle node has free. */
  capacityBytes(): number;
  /** Whether `bytes` more fit into the process now. Collects garbage before it says no. */
  hasRoom(bytes: number): boolean;
  /** Whether the process has grown since its last full collection. */
  mayHaveGarbage(): boolean;
  /** Reports memory that has been used since the last measurement. */
  onUsed(bytes: number): void;
}

export const ENDLESS_MEMORY: MemoryGauge = {
  budgetBytes: () => Infinity,
  capacityBytes: () => Infinity,
  hasRoom: () => true,
  mayHaveGarbage: () => false,
  onUsed: () => {},
};

/** A read can wait for a delivery, so each kind moves on by itself. */
export type ClaimKind = "read" | "delivery";

/** The memory of one source partition, or of the batches of one pipeline. */
export interface MemoryClaim {
  getBytes(): number;
  isWaiting(): boolean;
  /** Adds `bytes`. Returns a promise only if they have to wait for their turn; it rejects when `signal` is aborted. */
  take(bytes: number, signal?: AbortSignal): Promise<void> | undefined;
  /** Adds memory that is in use already, or returns some if `bytes` is negative. */
  add(bytes: number): void;
  /** Returns all memory of the claim. What still waits is never granted. */
  close(): void;
}

type Wait = { readonly bytes: number; readonly resolve: () => void };

type Account = {
  readonly kind: ClaimKind;
  readonly onPressed: () => void;
  readonly waits: Set<Wait>;
  bytes: number;
  /** The part of `bytes` that the measurement shows by now, and that the budget no longer counts. */
  settledBytes: number;
  isClosed: boolean;
};

/**
 * Shares the memory of a node among all that it reads and delivers. Claims grow in the order in which they have
 * joined the line. The first one of a kind may exceed the budget while the others of its kind wait, so one always ends.
 */
export class MemoryBudget {
  /** Claims that wait, or are not small, oldest first. */
  readonly #line = new Set<Account>();
  /** Resting pipelines, which want memory only when nobody else does. */
  readonly #patient = new Set<Wait>();
  #lineBytes = 0;
  #smallBytes = 0;
  #waitCount = 0;
  #shareCount = 0;
  readonly #stalledMs: Record<ClaimKind, Millis> = { read: 0, delivery: 0 };
  #cancelCheck: Cancel | undefined;

  /** `unstoredBytes`: of the records that sources have read, and that only memory has. */
  constructor(
    private readonly gauge: MemoryGauge,
    private readonly timers: Timers,
    private readonly unstoredBytes: () => number = () => 0,
  ) {}

  /** Whether work that could wait may take memory. */
  get isOpen(): boolean {
    return this.#waitCount === 0 && this.#fits(0);
  }

  /** Whether sources have read so much that it must be stored or delivered first. */
  get isFullOfReads(): boolean {
    return this.#hasManyUnstored || !this.gauge.hasRoom(0);
  }

  get #hasManyUnstored(): boolean {
    return this.unstoredBytes() > MEMORY_LIMITS.unstoredShare * this.gauge.budgetBytes();
  }

  /** A claim above this size can never fit. */
  get mostBytes(): number {
    return this.gauge.capacityBytes();
  }

  /** `onPressed` is called at each check while the claim has its turn, and others wait. */
  open(kind: ClaimKind, onPressed: () => void = () => {}): MemoryClaim {
    const waits = new Set<Wait>();
    const account: Account = { kind, onPressed, waits, bytes: 0, settledBytes: 0, isClosed: false };
    return {
      getBytes: () => account.bytes,
      isWaiting: () => waits.size > 0,
      take: (bytes, signal) => this.#take(account, bytes, signal),
      add: (bytes) => this.#add(account, bytes),
      close: () => this.#close(account),
    };
  }

  /** Runs a source that cannot wait for a turn, since its broker sends ahead. Those sources get equal shares of the budget. */
  async withShare(run: (getFetchBytes: () => number) => Promise<void>): Promise<void> {
    this.#shareCount++;
    await run(() => this.gauge.budgetBytes() / MEMORY_LIMITS.perByte / this.#shareCount)
      .finally(() => this.#shareCount--);
  }

  /** Resolves when a delivery of `bytes` would keep nobody waiting, or when `signal` is aborted. Reserves nothing. */
  whenSpare(bytes: number, signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const wait: Wait = { bytes, resolve };
      this.#patient.add(wait);
      signal.addEventListener("abort", () => {
        this.#patient.delete(wait);
        this.#scheduleCheck();
        resolve();
      });
      this.#scheduleCheck();
    });
  }

  #take(account: Account, bytes: number, signal?: AbortSignal): Promise<void> | undefined {
    if (account.isClosed) return new Promise(() => {});
    const { smallBytes, smallShare } = MEMORY_LIMITS;
    const isSmall = !this.#line.has(account) && account.bytes + bytes <= smallBytes &&
      this.#smallBytes + bytes <= smallShare * this.gauge.budgetBytes();
    if (isSmall) return void this.#resize(account, account.bytes + bytes);
    if (signal?.aborted) return Promise.reject(signal.reason);
    this.#setInLine(account, true);
    if (this.#waitCount === 0 && this.#fits(bytes)) {
      return void this.#resize(account, account.bytes + bytes);
    }
    return this.#wait(account, bytes, signal);
  }

  async #wait(account: Account, bytes: number, signal?: AbortSignal): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const wait: Wait = { bytes, resolve };
    const withdraw = (): void => {
      if (account.waits.delete(wait)) this.#waitCount--;
      reject(signal?.reason);
      this.#add(account, 0);
    };
    account.waits.add(wait);
    this.#waitCount++;
    signal?.addEventListener("abort", withdraw);
    this.#grant();
    await promise.finally(() => signal?.removeEventListener("abort", withdraw));
  }

  #add(account: Account, bytes: number): void {
    if (account.isClosed) return;
    this.#resize(account, account.bytes + bytes);
    if (bytes < 0) this.gauge.onUsed(-bytes);
    const isLarge = account.bytes > MEMORY_LIMITS.smallBytes;
    const wasInLine = this.#line.has(account);
    if (isLarge || bytes <= 0) this.#setInLine(account, isLarge || account.waits.size > 0);
    if (wasInLine && bytes <= 0) this.#grant();
  }

  #close(account: Account): void {
    this.#waitCount -= account.waits.size;
    account.waits.clear();
    this.#add(account, -account.bytes);
    account.isClosed = true;
  }

  #resize(account: Account, bytes: number): void {
    this.#count(account, -1);
    account.bytes = bytes;
    account.settledBytes = Math.min(account.settledBytes, bytes);
    this.#count(account, 1);
  }

  #setInLine(account: Account, isInLine: boolean): void {
    if (isInLine === this.#line.has(account)) return;
    this.#count(account, -1);
    if (isInLine) this.#line.add(account);
    else this.#line.delete(account);
    account.settledBytes = 0;
    this.#count(account, 1);
  }

  #count(account: Account, sign: 1 | -1): void {
    if (this.#line.has(account)) this.#lineBytes += sign * (account.bytes - account.settledBytes);
    else this.#smallBytes += sign * account.bytes;
  }

  #fits(bytes: number): boolean {
    const usedBytes = this.#lineBytes + this.#smallBytes + this.unstoredBytes();
    return usedBytes + bytes <= this.gauge.budgetBytes() &&
      this.#hasRoom(bytes, this.#waitCount > 0 ? Infinity : bytes);
  }

  /** Work leaves as much garbage as it needs memory. `workBytes` are those of all that can run next. */
  #hasRoom(bytes: number, workBytes: number = bytes): boolean {
    const headroom = MEMORY_LIMITS.headroomShare * this.gauge.budgetBytes();
    return this.gauge.hasRoom(bytes + Math.min(workBytes, headroom));
  }

  #grant(): void {
    const stuck = new Set<ClaimKind>();
    for (const account of this.#waitCount > 0 ? this.#line : []) {
      for (const wait of account.waits) {
        if (stuck.has(account.kind)) break;
        const { bytes } = wait;
        // A delivery passes waiting reads, since it frees what they have read.
        const fits = !stuck.has("delivery") && this.#fits(bytes);
        if (!fits && !this.#mayExceed(account, bytes)) {
          stuck.add(account.kind);
          break;
        }
        account.waits.delete(wait);
        this.#waitCount--;
        this.#stalledMs[account.kind] = 0;
        this.#resize(account, account.bytes + bytes);
        wait.resolve();
      }
    }
    this.#scheduleCheck();
  }

  #mayExceed({ kind }: Account, bytes: number): boolean {
    // Reads would otherwise outrun the disk.
    if (kind === "read" && this.#hasManyUnstored) return false;
    const running = this.#findRunning().filter((it) => it.kind === kind);
    if (running.some((it) => it.bytes > it.settledBytes)) return false;
    if (running.length > 0) return this.#hasRoom(Math.max(bytes, this.gauge.budgetBytes()));
    return this.#hasRoom(bytes) || !this.gauge.mayHaveGarbage();
  }

  #findRunning(): Account[] {
    return this.#line.values().filter(({ waits }) => waits.size === 0).toArray();
  }

  /** An idle node has no timer. */
  #scheduleCheck(): void {
    if (this.#waitCount + this.#patient.size === 0) {
      this.#cancelCheck?.();
      this.#cancelCheck = undefined;
      return;
    }
    this.#cancelCheck ??= this.timers.after(MEMORY_LIMITS.checkMs, () => {
      this.#cancelCheck = undefined;
      if (this.#waitCount > 0) this.#press();
      else this.#wakePatient();
      this.#grant();
    });
  }

  #press(): void {
    for (const { onPressed } of this.#findRunning()) onPressed();
    const waiting = this.#line.values().filter(({ waits }) => waits.size > 0);
    for (const kind of new Set(waiting.map((it) => it.kind))) {
      if ((this.#stalledMs[kind] += MEMORY_LIMITS.checkMs) < MEMORY_LIMITS.settleMs[kind]) continue;
      this.#stalledMs[kind] = 0;
      if (this.gauge.hasRoom(this.gauge.budgetBytes())) this.#settle(kind);
    }
  }

  /** A rate limit, a slow sink or a pause can hold a claim for hours. */
  #settle(kind: ClaimKind): void {
    for (const account of this.#findRunning().filter((it) => it.kind === kind)) {
      this.#lineBytes -= account.bytes - account.settledBytes;
      account.settledBytes = account.bytes;
    }
  }

  #wakePatient(): void {
    let isFirst = !this.#line.values().some(({ kind }) => kind === "delivery");
    let bytes = 0;
    for (const wait of this.#patient) {
      if (!this.#fits(bytes += wait.bytes) && !isFirst) return;
      isFirst = false;
      this.#patient.delete(wait);
      wait.resolve();
    }
  }
}
