/**
 * One run of a source of changes, for every database.
 *
 * The first snapshot has exactly the rows before the first change, if the database can tell its place. Every
 * later one is newer than the position. Changes are then repeated on rows that have them already, which gives
 * the same result as long as none in between is missing. So the position says that rows are being read before
 * the first one is pushed, and stays at its place in the log meanwhile.
 */
import { crc32 } from "node:zlib";
import { sleep } from "../../base/wait.ts";
import { baseNumber } from "../../steps/numbering.ts";
import { endsWithInput, PermanentError } from "../../steps/step.ts";
import type { ChangeLog, LogCursor } from "./change_log.ts";
import { ChangeEmitter, type EmitterPorts } from "./emitter.ts";
import { findMissing, type FirstRead, NOT_STARTED, readFirst } from "./first_read.ts";
import { LogLag } from "./log_lag.ts";
import type { TargetRows } from "./options.ts";
import { ChangeBatcher } from "./change_batcher.ts";
import {
  CatalogChanged,
  isFirstRead,
  type LoggedTable,
  type LogPosition,
  type Run,
  type Scanner,
} from "./ports.ts";
import { SourcePlan } from "./plan/source_plan.ts";
import { ReadPrefixes } from "./read_prefixes.ts";
import { Rereads } from "./rereads.ts";
import { Review } from "./review.ts";
import { runTasks } from "./run_tasks.ts";
import { checksumOf, needsListing, type Selection } from "./selection.ts";
import { checkReplaceable, warnOfTargetRows } from "./target_rows.ts";

export type ReaderOptions = Selection & {
  readonly snapshot: boolean;
  readonly oldValues: boolean;
  readonly targetRows?: TargetRows | undefined;
};

export type Phase<T> =
  /** There is no position: it chooses where the changes start. */
  | { readonly name: "starting" }
  /** It makes catalog, position and log agree. Every interruption leads here. */
  | { readonly name: "aligning" }
  /** It reads the existing rows, before any change. Without `exact`, it takes a newer snapshot. */
  | { readonly name: "firstRead"; readonly exact?: Scanner<T> }
  /** It reads changes, and between them the tables that the position lacks. */
  | { readonly name: "following" }
  /** A job has reached the end of the log. */
  | { readonly name: "done" };

/** Between two positions without a record: each is an entry in the Raft log. */
const MARK_MS = 1_000;
const INSPECT_MS = 2_000;
/** The pause is so many times as long as the last inspection, which grows with the tables. */
const INSPECT_FACTOR = 10;

export type OpenLog<T extends LoggedTable, P extends LogPosition> = (
  run: Run,
  cursor: () => LogCursor<P>,
) => ChangeLog<T, P>;

/** Ends with `run.signal`, or at the end of the log in a job. */
export async function readChanges<T extends LoggedTable, P extends LogPosition>(
  openLog: OpenLog<T, P>,
  options: ReaderOptions,
  given: Run,
): Promise<void> {
  const { from } = given;
  const ended = new AbortController();
  const run = { ...given, signal: AbortSignal.any([given.signal, ended.signal]) };
  const log: ChangeLog<T, P> = openLog(run, () => batcher);
  const needsLog = run.context.mode.kind !== "whole_job";
  const opened = await (needsLog ? log.open(from?.position) : log.openWithoutLog());
  const { micros } = opened;
  // A job without a log has a position after it has lost its connection.
  const position = (!needsLog && from && log.format.decode(from.position)) || opened.position;
  const copy = from === undefined && options.snapshot ? NOT_STARTED : position.copy;
  const sequence = baseNumber("records", Number(micros / 1_000n), from, run.progress);
  const batcher = new ChangeBatcher(
    run,
    log.format,
    { ...position, copy, run: micros.toString(36) },
    sequence,
  );
  ReadPrefixes.of(run).startRun(batcher.position.run, position.run, from?.sequence ?? 0n);
  const reader = new ChangeReader(log, batcher, options, run, micros);
  const isNew = from === undefined;
  await runTasks(ended, needsLog ? reader.tasks(isNew) : [reader.readRows(isNew)]);
  log.tables.throwIfSkipped();
}

class ChangeReader<T extends LoggedTable, P extends LogPosition> {
  readonly #ports: EmitterPorts<T, P>;
  readonly #plan: SourcePlan<T>;
  /** The checksum of the options that select tables. */
  readonly #listed: number;
  /** Added to the monotonic clock, it gives the time of the server. */
  readonly #serverOffsetMs: number;
  /** Where this run has started, and when. */
  #startPosition: P;
  readonly #startMs: number;
  /** Where a job ends. */
  #untilLsn: bigint | undefined;
  /** This run has made the position, and has not looked at the sinks yet. */
  #isNew = false;

  constructor(
    private readonly log: ChangeLog<T, P>,
    private readonly batcher: ChangeBatcher<P>,
    private readonly options: ReaderOptions,
    private readonly run: Run,
    micros: bigint,
  ) {
    const { database, tables } = log;
    const { snapshot, oldValues } = options;
    const isListed = (): boolean =>
      options.tables !== undefined && batcher.position.listed === this.#listed;
    const replacesRows = options.targetRows === "replace";
    const rereads = new Rereads({ database, run, batcher, tables, isListed, replacesRows });
    const ports = { log, batcher, rereads, run, snapshot };
    this.#ports = { ...ports, review: new Review(ports), lag: new LogLag(), oldValues };
    this.#plan = new SourcePlan(log, options, run);
    this.#listed = checksumOf(options);
    this.#serverOffsetMs = Number(micros / 1_000n) - run.context.clock.monotonic();
    this.#startPosition = batcher.position;
    this.#startMs = Number(micros / 1_000n);
  }

  /** The run ends with the first of them. */
  tasks(isNew: boolean): Promise<void>[] {
    const first = { name: isNew ? "starting" : "aligning" } as const;
    return [this.#advance(first), this.#ports.rereads.run(), this.#watch(), this.#plan.watch()];
  }

  /** Reads the existing rows alone, and creates nothing: no later run would continue. */
  async readRows(isNew: boolean): Promise<void> {
    const warning = "the read was interrupted, and continues in a newer snapshot; " +
      "if the tables were written meanwhile, run the job again";
    if (!isNew) {
      this.run.context.status.report({
        kind: "warning",
        code: "target_differs",
        isEvent: true,
        key: "snapshot",
        text: warning,
      });
    }
    this.#isNew = isNew;
    await this.log.tables.refresh();
    if (isNew) await this.#plan.check();
    using scanner = await this.log.openSnapshot();
    await this.#readTables(scanner, "alone");
  }

  async #advance(first: Phase<T>): Promise<void> {
    let phase = first;
    // A read of a table that is interrupted continues in a newer snapshot, or starts again.
    this.run.progress?.stayWhile?.(() =>
      phase.name !== "following" || this.#ports.rereads.pending.length > 0
    );
    while (phase.name !== "done") {
      phase = await this.#pass(phase).catch((error: unknown): Phase<T> => {
        if (error instanceof CatalogChanged) return { name: "aligning" };
        throw error;
      });
    }
  }

  #pass(phase: Exclude<Phase<T>, { name: "done" }>): Promise<Phase<T>> {
    switch (phase.name) {
      case "starting":
        return this.#start();
      case "aligning":
        return this.#align();
      case "firstRead":
        return this.#readFirst(phase.exact);
      case "following":
        return this.#follow();
    }
  }

  async #start(): Promise<Phase<T>> {
    const { log, batcher, review, snapshot: readsRows } = this.#ports;
    const { targetRows } = this.options;
    const { mirrors, pipelineId } = this.run.context;
    if (
      mirrors?.sinksOf(pipelineId).hasReplica || targetRows === "refuse" || targetRows === "replace"
    ) {
      // A refusal must leave no slot behind, which would retain the log.
      await review.refresh();
      await this.#plan.check();
    }
    const { place, snapshot } = await log.start(() => review.refresh());
    using cleanUp = new DisposableStack();
    cleanUp.use(snapshot);
    const defined = readsRows ? this.#checksumOfMarks() : undefined;
    batcher.position = { ...batcher.position, ...place, defined };
    this.#startPosition = batcher.position;
    this.#isNew = true;
    await batcher.commit();
    if (snapshot === undefined || !readsRows) return { name: "aligning" };
    cleanUp.move();
    return { name: "firstRead", exact: snapshot };
  }

  async #align(): Promise<Phase<T>> {
    const { log, batcher, review, rereads } = this.#ports;
    await log.checkPosition();
    await review.refresh();
    if (batcher.position.hasGap) this.#closeGap();
    const enableLogging = await log.planLogging();
    if (enableLogging !== undefined) {
      // The position must forget a table before the log hides that it was missing.
      await batcher.commit();
      await enableLogging();
      this.#warnOfUnloggedChanges();
      return { name: "aligning" };
    }
    if (isFirstRead(batcher.position)) {
      const { defined } = batcher.position;
      if (!log.tables.hasCopies || defined === undefined || defined === this.#checksumOfMarks()) {
        return { name: "firstRead" };
      }
      // Changes from before a migration would undo it. A table that is read between the changes follows them.
      batcher.position = { ...batcher.position, isRereading: true, defined: undefined };
      return { name: "aligning" };
    }
    if (batcher.position.defined !== undefined) {
      batcher.position = { ...batcher.position, defined: undefined };
    }
    await rereads.turn.run(() => review.announce());
    return { name: "following" };
  }

  /** No read makes up for the time between the creation of a table and its first change in the log. */
  #warnOfUnloggedChanges(): void {
    const { options, log: { database, tables } } = this;
    if (options.snapshot || !needsListing(options)) return;
    for (const table of tables.catalog.tables.filter((it) => !database.isLogged(it))) {
      tables.warn(table, "is logged only from now on, so its earlier changes are missing");
    }
  }

  #checksumOfMarks(): number {
    const { database, tables } = this.log;
    return crc32(
      tables.catalog.tables.map((it) => `${it.oid} ${database.markOf(it)}`).sort().join(),
    );
  }

  #closeGap(): void {
    const { log, batcher, review } = this.#ports;
    review.closeGap({
      tables: log.tables.catalog.tables,
      cause: "the server has run without logging the changes",
      remedy: "",
    });
    batcher.position = {
      ...batcher.position,
      hasGap: undefined,
      copy: undefined,
      isRereading: undefined,
    };
  }

  async #readFirst(exact: Scanner<T> | undefined): Promise<Phase<T>> {
    using scanner = exact ?? await this.#openNewerSnapshot();
    if (exact === undefined && !this.log.tables.hasCopies) {
      this.run.context.status.report({
        kind: "warning",
        code: "repeats_possible",
        key: "snapshot",
        text:
          "the first read uses a snapshot that is newer than the start of the changes, so a row can " +
          "arrive both as read and as a change; a sink with a key absorbs that",
      });
    }
    await this.#readTables(scanner, exact === undefined ? "newer" : "exact");
    return { name: "aligning" };
  }

  async #openNewerSnapshot(): Promise<Scanner<T>> {
    const { log, rereads, run } = this.#ports;
    for (const table of rereads.pending) {
      await log.database.waitForWriters(table, (names) => {
        const text = `table ${table.sqlName} waits for ${names} to commit`;
        run.context.status.report({
          kind: "warning",
          code: "work_in_progress",
          key: "reading",
          text,
        });
      });
    }
    await log.database.waitUntilVisible();
    return await log.openSnapshot();
  }

  async #readTables(scanner: Scanner<T>, snapshot: FirstRead<T>["snapshot"]): Promise<void> {
    const { log: { database, tables }, batcher, run } = this;
    const { targetRows } = this.options;
    const replacesRows = targetRows === "replace";
    if (replacesRows) await checkReplaceable(tables, tables.catalog.tables);
    if (this.#isNew) await warnOfTargetRows(tables, targetRows, run);
    const missing = await findMissing(tables);
    this.#isNew = false;
    await readFirst({ database, scanner, run, batcher, tables, snapshot, missing, replacesRows });
  }

  async #follow(): Promise<Phase<T>> {
    const { log, batcher, rereads, run: { context } } = this.#ports;
    if (endsWithInput(context.mode)) {
      this.#untilLsn ??= (await log.measure(batcher.position.lsn)).end;
    }
    const stream = log.openStream();
    const emitter = new ChangeEmitter(this.#ports, stream);
    let markedAt = context.clock.monotonic();
    this.#noteAllRead();
    try {
      for await (const events of stream.batches()) {
        await rereads.turn.run(() => emitter.emit(events));
        // Aligning can commit, which would cut a transaction that is held back.
        if (log.tables.isOutdated && !batcher.isHolding) break;
        if (this.#noteAllRead() && this.#isAtEnd) {
          await batcher.commit();
          await stream.confirm?.();
          return { name: "done" };
        }
        // After a quiet time, the next position is stored at once: `verify` may wait for it.
        if (batcher.isStored || context.clock.monotonic() - markedAt < MARK_MS) continue;
        markedAt = context.clock.monotonic();
        await batcher.mark();
      }
    } catch (error) {
      // The changes before an event that blocks the source are delivered.
      if (error instanceof PermanentError) await batcher.mark();
      throw error;
    }
    return { name: "aligning" };
  }

  get #isAtEnd(): boolean {
    const { position, isHolding } = this.batcher;
    return this.#untilLsn !== undefined && position.lsn >= this.#untilLsn && !isHolding;
  }

  /** Returns whether all tables are read. */
  #noteAllRead(): boolean {
    const { batcher, rereads } = this.#ports;
    if (rereads.pending.length > 0) return false;
    if (batcher.position.listed !== this.#listed) {
      batcher.position = { ...batcher.position, listed: this.#listed };
    }
    return true;
  }

  /** Runs also while the others wait for the pipeline. Ends only with an error. */
  async #watch(): Promise<never> {
    const { context: { clock, timers, status }, signal } = this.run;
    try {
      for (let inspectAt = clock.monotonic() + INSPECT_MS;;) {
        await this.#measureLag();
        await sleep(timers, MARK_MS, signal);
        const startMs = clock.monotonic();
        if (startMs < inspectAt) continue;
        await this.log.inspect();
        inspectAt = startMs + Math.max(INSPECT_MS, INSPECT_FACTOR * (clock.monotonic() - startMs));
      }
    } finally {
      status.setLogLag(undefined);
    }
  }

  async #measureLag(): Promise<void> {
    const { log, batcher, lag, run: { context } } = this.#ports;
    const committed = batcher.committed ?? this.#startPosition;
    // Also after a failover, until the new server has sent its place.
    if (committed.lsn === 0n) return;
    const { end, bytes } = await log.measure(committed.lsn);
    const nowMs = context.clock.monotonic() + this.#serverOffsetMs;
    lag.addEnd(end, nowMs);
    // The rows of the first read are older than every change.
    const ofRows = isFirstRead(committed) ? nowMs - this.#startMs : 0;
    context.status.setLogLag({ bytes, ms: Math.max(ofRows, lag.takeMs(committed.lsn, nowMs)) });
  }
}
