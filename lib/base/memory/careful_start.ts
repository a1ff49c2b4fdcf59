/** After crashes for lack of memory, starts the pipelines of a node one at a time, and blocks one that does not fit. */
import { type Cancel, MEMORY_LIMITS, MIB, type Millis, type Timers } from "../mod.ts";
import type { MemoryUse } from "./process_memory.ts";
import { afterEnd, type BlockedPipeline, type RunNote, type Started } from "./run_note.ts";

export interface StartGate {
  /** Returns a promise only if the pipeline may not read or deliver yet. */
  whenAdmitted(pipelineId: string): Promise<void> | undefined;
  whyBlocked(pipelineId: string): string | undefined;
}

export type CarefulStartOptions = {
  readonly timers: Timers;
  readonly notes: { read(): RunNote | undefined; write(note: RunNote | undefined): void };
  readonly readUse: () => MemoryUse;
  /** How many processes the kernel has killed in the cgroup. */
  readonly killCount: number;
  /** Undefined for a pipeline that this node does not know. */
  readonly revisionOf: (pipelineId: string) => number | undefined;
  readonly onTrial: (pipelineId: string) => void;
};

type Trial = { readonly quietMs: Millis; ms: Millis; grownAtMs: Millis; residentBytes: number };

const CHECK_MS: Millis = 1_000;
/** Time for the suspect to ask for its start, so that it is alone then. */
const GATHER_MS: Millis = 3_000;
/** The share of the memory limit that counts as growth. */
const GROWTH_SHARE = 0.01;

export class CarefulStart implements StartGate {
  #note: RunNote;
  readonly #suspectId: string | undefined;
  readonly #waiting = new Map<string, PromiseWithResolvers<void>>();
  readonly #admitted = new Set<string>();
  #trial: Trial | undefined;
  /** The time since the start of the node or of the last trial. */
  #calmMs: Millis = 0;
  #hasCrashed: boolean;
  #cancelCheck: Cancel = () => {};

  constructor(private readonly options: CarefulStartOptions) {
    const { notes, killCount, readUse } = options;
    const earlier = notes.read();
    const { note, suspectId } = afterEnd(earlier, killCount, readUse().limit);
    this.#hasCrashed = earlier?.isRunning === true;
    this.#suspectId = suspectId;
    this.#note = note;
    notes.write(note);
    this.#scheduleCheck();
  }

  /** Crashes in a row for lack of memory, if they are so many that pipelines start one at a time. */
  get crashCount(): number {
    const { crashCount } = this.#note;
    return crashCount >= MEMORY_LIMITS.crashesForTrials ? crashCount : 0;
  }

  get blocked(): readonly BlockedPipeline[] {
    return this.#note.blocked.filter(({ id, revision }) => this.#isUnchanged(id, revision));
  }

  whenAdmitted(pipelineId: string): Promise<void> | undefined {
    const needsTrial = this.crashCount > 0 && !this.#admitted.has(pipelineId);
    if (!needsTrial && !this.#isBlocked(pipelineId)) return undefined;
    const waiting = this.#waiting.get(pipelineId) ?? Promise.withResolvers<void>();
    this.#waiting.set(pipelineId, waiting);
    return waiting.promise;
  }

  whyBlocked(pipelineId: string): string | undefined {
    const found = this.#note.blocked.find(({ id }) => id === pipelineId);
    if (found === undefined || !this.#isUnchanged(pipelineId, found.revision)) return undefined;
    return `the pipeline has used up the memory limit of ${
      Math.round(found.limitBytes / MIB)
    } MiB alone`;
  }

  /** Call at an orderly stop. */
  stop(): void {
    this.#cancelCheck();
    const { blocked } = this.#note;
    const note = { ...this.#note, isRunning: false };
    this.options.notes.write(blocked.length === 0 ? undefined : note);
  }

  #isBlocked(pipelineId: string): boolean {
    return this.whyBlocked(pipelineId) !== undefined;
  }

  /** The state of a node that starts can be older than the note. */
  #isUnchanged(pipelineId: string, revision: number): boolean {
    return (this.options.revisionOf(pipelineId) ?? Infinity) <= revision;
  }

  #scheduleCheck(): void {
    const ms = this.#hasCrashed ? MEMORY_LIMITS.trialCheckMs : CHECK_MS;
    this.#cancelCheck = this.options.timers.after(ms, () => {
      this.#check(ms);
      this.#scheduleCheck();
    });
  }

  #check(ms: Millis): void {
    const { resident, limit, heap, heapLimit } = this.options.readUse();
    const isTight = Math.max(resident / limit, heap / heapLimit) > MEMORY_LIMITS.tightShare;
    if (isTight !== this.#note.isTight) this.#update({ isTight });
    this.#calmMs += ms;
    if (this.#trial !== undefined) return this.#watchTrial(this.#trial, ms, resident, limit);
    if (this.#hasCrashed && this.#calmMs >= MEMORY_LIMITS.stableMs) {
      this.#hasCrashed = false;
      this.#update({ crashCount: 0, started: undefined });
    }
    const ids = this.#waiting.keys().filter((id) => !this.#isBlocked(id)).toArray();
    if (this.crashCount === 0) return ids.forEach((id) => this.#admit(id));
    const next = this.#chooseNext(ids);
    if (next !== undefined) this.#startTrial(next, resident, isTight);
  }

  #chooseNext(ids: readonly string[]): string | undefined {
    const suspectId = this.#suspectId;
    if (suspectId === undefined || this.#admitted.size > 0) return ids[0];
    if (ids.includes(suspectId)) return suspectId;
    return this.#calmMs >= GATHER_MS ? ids[0] : undefined;
  }

  #startTrial(id: string, residentBytes: number, isTight: boolean): void {
    const { revisionOf, onTrial } = this.options;
    const { suspectQuietMs, trialQuietMs } = MEMORY_LIMITS;
    // A node that is nearly full without any pipeline has another cause.
    const isAlone = this.#admitted.size === 0 && !isTight;
    const started: Started = { id, revision: revisionOf(id) ?? 0, isAlone };
    this.#update({ started });
    // A pipeline can be quiet before it grows, so each further crash doubles the time.
    const factor = 2 ** (this.crashCount - MEMORY_LIMITS.crashesForTrials);
    const quietMs = id === this.#suspectId ? suspectQuietMs : factor * trialQuietMs;
    this.#trial = { quietMs, ms: 0, grownAtMs: 0, residentBytes };
    this.#calmMs = 0;
    onTrial(id);
    this.#admit(id);
  }

  #watchTrial(trial: Trial, ms: Millis, resident: number, limit: number): void {
    trial.ms += ms;
    if (resident > trial.residentBytes + GROWTH_SHARE * limit) {
      trial.residentBytes = resident;
      trial.grownAtMs = trial.ms;
    }
    const isQuiet = trial.ms - trial.grownAtMs >= trial.quietMs;
    if (isQuiet || trial.ms >= MEMORY_LIMITS.trialMaxMs) this.#trial = undefined;
  }

  #admit(pipelineId: string): void {
    if (this.crashCount > 0) this.#admitted.add(pipelineId);
    this.#waiting.get(pipelineId)?.resolve();
    this.#waiting.delete(pipelineId);
  }

  #update(change: Partial<RunNote>): void {
    this.options.notes.write(this.#note = { ...this.#note, ...change });
  }
}
