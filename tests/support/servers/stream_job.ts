import assert from "node:assert/strict";
import { systemClock } from "../../../lib/base/system.ts";
import { findStep, openSource, openStep } from "../../../lib/engine/catalog/mod.ts";
import type { StepRecord } from "../../../lib/model/record/mod.ts";
import { call, SourceRun, testContext } from "../../../lib/steps/fixtures_test.ts";
import {
  type Progress,
  type ResumePoint,
  type SourceRecord,
  StageNotices,
} from "../../../lib/steps/mod.ts";

/** Reads a source to its end, each time from where the last run has ended. */
export class StreamJob {
  /** The records of the last run, and its notices of vanished input. */
  records: readonly SourceRecord[] = [];
  notices: string[] = [];
  readonly warnings: string[] = [];
  /** Whether the last run has reported a problem with the effect `repeat`. */
  hasRepeats = false;
  from: ResumePoint | undefined;

  constructor(private readonly name: string, public options: object) {}

  async read(): Promise<string[]> {
    this.notices = [];
    const status = new StageNotices(systemClock, {
      onWarning: (text) => this.warnings.push(text),
      onNotice: (notice) => notice.kind === "vanished" && this.notices.push(notice.text),
    });
    const usedUpTo = this.from?.sequence ?? 0n;
    let marked: (ResumePoint & { readonly count: number }) | undefined;
    const progress: Progress = {
      usedUpTo,
      committed: () => ({ offset: usedUpTo, position: undefined }),
      rebase() {},
      mark(position) {
        const { sequence = usedUpTo } = run.records.at(-1) ?? {};
        marked = { sequence, position, count: run.records.length };
      },
    };
    const source = openSource(
      findStep("source", this.name)!,
      this.options,
      testContext({ status }),
    );
    const run: SourceRun = new SourceRun(source, { from: this.from, progress });
    await run.finished;
    this.hasRepeats = status.problems.some(({ effect }) => effect === "repeat");
    const records = this.records = run.records;
    this.from = marked?.count === records.length ? marked : records.at(-1) ?? this.from;
    records.forEach(({ sequence }, i) => assert(sequence > (records[i - 1]?.sequence ?? usedUpTo)));
    return await run.stop();
  }

  /** Goes back as after a restore of a sink's database. */
  rewind(offset: bigint): void {
    this.from = findStep("source", this.name)!.exactlyOnce!.rewind!(this.from!, offset);
  }
}

/** Makes one call of a new sink. Returns `done` or the error for each record. */
export async function writeOnce(
  name: string,
  options: object,
  records: readonly StepRecord[],
  status: StageNotices = new StageNotices(systemClock),
): Promise<string[]> {
  const sink = openStep(findStep("sink", name)!, options, testContext({ status }));
  return await call(sink, records).finally(() => sink.close());
}

export function assertEachMatches(texts: readonly string[], patterns: readonly RegExp[]): void {
  assert.equal(texts.length, patterns.length, texts.join("\n"));
  patterns.forEach((pattern, i) => assert.match(texts[i]!, pattern));
}
