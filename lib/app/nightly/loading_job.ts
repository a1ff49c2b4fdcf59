/** One job that writes rows, and keeps the list of loads in step with them. */
import type { Millis } from "../../base/mod.ts";
import { StepRecord } from "../../model/record/mod.ts";
import {
  type Increment,
  type Load,
  type LoadPart,
  STAMP_KEY,
  type TableLoad,
} from "../../steps/mod.ts";
import {
  createJobMemory,
  type GuardedTarget,
  type JobDeadLetter,
  type JobGuard,
  type JobOptions,
  type JobResult,
  runJob,
} from "../jobs/mod.ts";
import { ListWrites, numberOf } from "./list_writes.ts";
import { LoadProgress } from "./load_progress.ts";
import type { IncrementalRun } from "./night.ts";
import type { Targets } from "./targets.ts";

export type LoadingKind =
  | { readonly kind: "files" | "replay" }
  | { readonly kind: "table" | "replace"; readonly load: TableLoad };

/** A list in the data directory is saved this often. After a crash, the rows since then are repeated. */
const SAVE_EVERY_MS: Millis = 250;

export class LoadingJob {
  readonly writes: ListWrites;
  /** The reason of the first dead letter. */
  firstError: string | undefined;
  /** Whether a foreign key has refused the replacement before its first row. */
  isReferred = false;
  readonly #progress = new LoadProgress((id) => this.night.list.get(id));
  /** The targets of the plan, once it has passed. */
  #names: readonly string[] | undefined;
  #savedAt: Millis = -Infinity;

  constructor(
    private readonly night: IncrementalRun,
    private readonly targets: Targets,
    private readonly loading: LoadingKind,
  ) {
    this.writes = new ListWrites(
      night,
      targets,
      loading.kind === "replay" ? undefined : this.#progress,
    );
  }

  readonly addPart = <L extends Load>(part: LoadPart<L>): bigint => this.#progress.add(part);

  async run(
    given: Partial<JobOptions>,
    own: Partial<JobGuard> & { readonly increment: Increment },
  ): Promise<JobResult> {
    const { night, targets, loading, night: { job, job: { listener }, options } } = this;
    const isNewInput = "load" in loading && night.list.get(loading.load.id) === undefined;
    const isChecked = loading.kind !== "replace";
    return await runJob({
      ...job,
      storage: await createJobMemory(),
      workDir: night.isDryRun ? undefined : options.dataDir,
      listener: {
        onProgress: (progress) =>
          own.increment.kind === "tables" ? undefined : listener.onProgress(progress),
        onWarning: (problem) => this.isReferred ? undefined : listener.onWarning(problem),
        onBlocked: (problem) => this.isReferred ? undefined : listener.onBlocked(problem),
        onNote: (text, named) => listener.onNote(text, named),
        onError: (stageId, message) => {
          this.isReferred ||= message.cause === "target_is_referred" && this.#progress.isEmpty;
          listener.onError(stageId, message);
        },
        onDeadLetters: (letters) => this.#onDeadLetters(letters),
      },
      guard: {
        inputTraits: { widensToText: true, asksForData: isChecked && !options.rules.hasAppend },
        check: (planned) => targets.check(isChecked ? planned : [], isNewInput),
        onPlanned: (planned) => this.#onPlanned(planned),
        onFinished: (offset) => this.#onFinished(Number(offset)),
        ...own,
      },
      ...given,
    });
  }

  /** Stores what the job has done. Throws FatalError, and the errors of the sink. */
  async end({ ledgers }: JobResult): Promise<void> {
    const { night, loading } = this;
    if (this.#names === undefined) return;
    if (night.list.isInDoubt) {
      await night.withTable((table) =>
        table.transaction(async (it) => void await night.list.resolve(it))
      );
    }
    night.list.apply(this.#progress.findChange([]));
    const delivered = ledgers.values().reduce((sum, it) => sum + it.delivered, 0);
    const isListed = night.isInTarget || loading.kind === "replay" ||
      delivered <= this.#progress.writtenCount;
    try {
      if (isListed) await this.targets.end(this.#names, delivered > 0);
    } finally {
      if (loading.kind === "files") night.noteFiles();
      await night.save();
    }
  }

  async #onPlanned(planned: readonly GuardedTarget[]): Promise<void> {
    const { night, loading } = this;
    const kept = loading.kind === "replace" ? [] : planned;
    await night.start();
    this.targets.start(kept);
    if ("load" in loading) night.list.put({ ...loading.load, target: planned[0]?.name });
    await night.save();
    this.#names = kept.map(({ name }) => name);
  }

  /** A replaced table is read whole in every run, so its dead letters need no replay. */
  async #onDeadLetters(letters: readonly JobDeadLetter[]): Promise<void> {
    const { loading, night: { job: { listener } } } = this;
    if (loading.kind === "replay") return await listener.onDeadLetters(letters);
    this.firstError ??= letters[0]?.error;
    const records = letters.map(({ record }) => record && new StepRecord(record));
    const stamped = letters.map((letter, i) => {
      const record = records[i];
      const stamp = record && this.#progress.stampOf(numberOf(record), record.payload);
      return stamp === undefined ? letter : { ...letter, metadata: { [STAMP_KEY]: stamp } };
    });
    if (loading.kind !== "replace") {
      await listener.onDeadLetters(stamped);
      await this.night.countDeadLetters(letters.length);
    }
    this.#progress.addDead(records.flatMap((it) => it ? numberOf(it) : []));
  }

  /** Without the list in its transactions, a sink has written what the engine has finished. */
  async #onFinished(offset: number): Promise<void> {
    const { night, loading: { kind }, night: { list, job: { clock } } } = this;
    if (
      this.#names === undefined || kind === "replay" || (night.isInTarget && kind !== "replace")
    ) return;
    list.apply(this.#progress.findChangeUpTo(offset));
    const isFilled = this.#progress.writtenCount > 0 && this.#names.length === 1;
    for (const target of this.targets.asFilled(isFilled ? this.#names : [])) list.put(target);
    if (kind === "replace" || list.isSaved || clock.monotonic() - this.#savedAt < SAVE_EVERY_MS) {
      return;
    }
    await night.save();
    this.#savedAt = clock.monotonic();
  }
}
