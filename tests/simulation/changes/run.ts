// One seed: the reader of changes mirrors a database under writes, migrations, errors and crashes.

import assert from "node:assert/strict";
import { seededRng } from "../../../lib/base/mod.ts";
import { readChanges } from "../../../lib/databases/changes/change_reader.ts";
import type { TargetRows } from "../../../lib/databases/changes/options.ts";
import { testContext } from "../../../lib/steps/fixtures_test.ts";
import { StageNotices } from "../../../lib/steps/stage_notices.ts";
import { VirtualTime } from "../../support/virtual_time.ts";
import { SimulatedDatabase } from "./database.ts";
import { FORMAT, openLog, type Position, type Table } from "./log.ts";
import { SimulatedPipeline } from "./pipeline.ts";
import { ON_NODE } from "../../../lib/steps/mod.ts";

const OPTIONS = { snapshot: true, oldValues: false };
const ROUNDS = 3;
const STEPS = 120;
const STEP_MS = 25;

class Mirror {
  readonly time = new VirtualTime();
  readonly database: SimulatedDatabase;
  readonly pipeline: SimulatedPipeline;
  readonly status = new StageNotices(this.time);
  /** Of the current run; a crash replaces it. */
  #stop = new AbortController();
  #isRunning = false;
  #bug: unknown;

  constructor(readonly seed: number, private readonly targetRows: TargetRows | undefined) {
    this.database = new SimulatedDatabase(this.time, seededRng(seed));
    this.pipeline = new SimulatedPipeline(this.database);
  }

  async step(): Promise<void> {
    if (this.#bug !== undefined) throw this.#bug;
    if (!this.#isRunning) this.#start();
    this.pipeline.step();
    await this.time.advance(STEP_MS);
  }

  crash(): void {
    this.#stop.abort();
    this.#stop = new AbortController();
    this.#isRunning = false;
    this.pipeline.crash();
  }

  /** Until the committed position has the whole log and the current definitions. */
  async catchUp(): Promise<void> {
    const { database, pipeline } = this;
    const hasStatements = this.seed % 2 === 0;
    const isDone = ({ lsn, tables, marks }: Position) =>
      lsn === database.end && tables.length === database.tables.size &&
      tables.every((oid) =>
        hasStatements || marks?.get(oid) === `${database.tables.get(oid)?.version}`
      );
    for (
      let steps = 0;
      !(pipeline.committed && isDone(FORMAT.decode(pipeline.committed.position)!));
      steps++
    ) {
      assert(steps < 10_000, `the mirror does not catch up: ${this.status.warnings}`);
      await this.step();
    }
  }

  #start(): void {
    const { time, database, pipeline, status } = this;
    const { signal } = this.#stop;
    const context = testContext({
      clock: time,
      timers: time,
      status,
      mirrors: pipeline.mirrors,
      mode: ON_NODE,
    });
    const run = {
      partition: 0,
      from: pipeline.latest,
      context,
      signal,
      push:
        ((records) => (signal.throwIfAborted(), pipeline.push(records))) as typeof pipeline.push,
      progress: {
        ...pipeline.progress,
        mark: (position: Uint8Array) => signal.aborted || pipeline.progress.mark(position),
      },
    };
    const open = openLog.bind(undefined, database, this.seed % 2 === 0);
    this.#isRunning = true;
    readChanges<Table, Position>(open, { ...OPTIONS, targetRows: this.targetRows }, run).catch(
      (error: Error) => {
        if (signal.aborted) return;
        this.#isRunning = false;
        if (error.message !== "the connection was lost") this.#bug = error;
      },
    );
  }
}

/** Throws unless the copies equal their tables after each round of faults. */
export async function simulateChanges(seed: number, targetRows?: TargetRows): Promise<void> {
  const mirror = new Mirror(seed, targetRows);
  const { database, pipeline } = mirror;
  for (let i = 0; i < 3; i++) database.create();
  for (let round = 0; round < ROUNDS; round++) {
    database.failureChance = [0, 0.005, 0.03][database.below(3)]!;
    const crashes = database.below(2) === 0;
    for (let i = 0; i < STEPS; i++) {
      const pick = database.below(200);
      const oid = 1 + database.below(database.tables.size);
      if (pick < 80) database.write();
      else if (pick < 82) database.rewrite("schema");
      else if (pick < 83) database.rewrite("gap");
      else if (pick < 84) database.create();
      else if (pick < 85) database.request(oid);
      else if (pick < 87) database.request(oid, [`{"id":${database.below(40)}}`]);
      else if (pick < 90 && crashes) mirror.crash();
      else if (pick === 90) await stall(mirror);
      await mirror.step();
    }
    database.failureChance = 0;
    await mirror.catchUp();
    // The manual says so: after a crash, a table without a key can have rows twice.
    const keyless = [...database.tables.values()].filter(({ hasKey }) => !hasKey);
    for (const { oid } of pipeline.hasRepeated ? keyless : []) database.request(oid);
    pipeline.hasRepeated = false;
    await mirror.catchUp();
    for (const { oid, rows } of database.tables.values()) {
      const copy = pipeline.copies.get(oid)?.map(String).sort();
      assert.deepEqual(
        copy,
        rows.map(String).sort(),
        `seed ${seed}, round ${round}: table t${oid}`,
      );
    }
  }
  mirror.crash();
  await mirror.time.advance(1_000);
}

/** For longer than a reader keeps its snapshot. */
async function stall({ database, pipeline, time }: Mirror): Promise<void> {
  pipeline.isStalled = true;
  for (let i = 0; i < 8; i++) database.write();
  await time.advance(4_000);
  pipeline.isStalled = false;
}
