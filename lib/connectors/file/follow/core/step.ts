import type { Millis } from "../../../../base/mod.ts";
import type { Outcome, Report } from "./effects.ts";
import { applyGrowth } from "./growth.ts";
import { isJoining } from "./joining.ts";
import { noticeKey } from "./losses.ts";
import { isUnchanged, type Observation, type Search } from "./observation.ts";
import type { ReadTask } from "./reading.ts";
import { retireFiles } from "./retirement.ts";
import { applySearch } from "./search.ts";
import {
  type Backlog,
  type Cursor,
  type LogFile,
  type LogSettings,
  type LogState,
  type OpenLine,
  withFile,
} from "./state.ts";

/** Where a read has ended. */
export type ReadPoint = {
  readonly cursor: Cursor;
  readonly openLines: readonly OpenLine[];
  /** What follows it in the file as the task has it. */
  readonly backlog: Backlog;
};

export type Input =
  | { readonly kind: "observed"; readonly observation: Observation }
  | { readonly kind: "searched"; readonly search: Search }
  /** The next records of the file are numbered from above `after`. */
  | { readonly kind: "new_series"; readonly task: ReadTask; readonly after: bigint }
  /** `isCutLine`: the last record is a line that lacks its end. */
  | {
    readonly kind: "read";
    readonly task: ReadTask;
    readonly point: ReadPoint;
    readonly isCutLine: boolean;
  }
  /** The file no longer has what was read from it. */
  | { readonly kind: "changed"; readonly task: ReadTask };

export function step(settings: LogSettings, state: LogState, input: Input, now: Millis): Outcome {
  const outcome = apply(settings, state, input, now);
  if (outcome.need !== undefined) return outcome;
  const retired = retireFiles(settings, outcome.state);
  return { state: retired.state, reports: [...outcome.reports, ...retired.reports] };
}

/** The state after a record, from which its position is made. */
export function stateAt(state: LogState, task: ReadTask, point: ReadPoint): LogState {
  const { cursor, openLines } = point;
  const file = state.files.find(({ key }) => key === task.file.key) as LogFile;
  if (task.kind === "open_line") return { ...state, openLines };
  const isAtEnd = point.backlog.kind !== "unread";
  const hasGrown = task.kind === "file" && !isUnchanged(file.info, task.file.info);
  const next = withFile(state, file.key, {
    cursor,
    skipBytes: point.backlog.kind === "unreadable" ? file.skipBytes : 0,
    backlog: hasGrown ? { kind: "unread" } : point.backlog,
    phase: task.kind === "rest" && isAtEnd ? { kind: "finished" } : file.phase,
  });
  const { series } = state;
  const isCaughtUp = series?.isResumed && (isAtEnd || series.key !== file.key);
  return { ...next, openLines, series: isCaughtUp ? { ...series, isResumed: false } : series };
}

function apply(settings: LogSettings, state: LogState, input: Input, now: Millis): Outcome {
  switch (input.kind) {
    case "observed": {
      const grown = applyGrowth(state, input.observation, now);
      if (grown === undefined) return { state, reports: [], need: { kind: "search" } };
      return { state: { ...grown, observedAt: input.observation.startedAt }, reports: [] };
    }
    case "searched": {
      const outcome = applySearch(settings, state, input.search, now);
      if (outcome.need !== undefined) return outcome;
      return { ...outcome, state: { ...outcome.state, observedAt: input.search.startedAt } };
    }
    case "new_series": {
      const { key, cursor: { mark: { offset } } } = input.task.file;
      // The record that ends an open line has no bytes of its own.
      const firstOffset = offset - Number(input.task.kind === "open_line");
      const base = input.after - BigInt(firstOffset);
      return {
        state: { ...state, series: { key, base, firstOffset, isResumed: false } },
        reports: [],
      };
    }
    case "read": {
      const { task, point, isCutLine } = input;
      const reports = isCutLine ? reportCutLine(settings, state, task) : [];
      const joiningSinceAt = isJoining(point.backlog) ? task.file.joiningSinceAt ?? now : undefined;
      const next = withFile(stateAt(state, task, point), task.file.key, { joiningSinceAt });
      return { state: next, reports };
    }
    case "changed": {
      const phase = { kind: "missing", cause: "change" } as const;
      return { state: withFile(state, input.task.file.key, { phase }), reports: [] };
    }
  }
}

/** Bytes can be lost between a copy and a truncation, so the parts of such a line are not joined. */
function reportCutLine({ name }: LogSettings, state: LogState, { file }: ReadTask): Report[] {
  if (!state.isTruncated || file.movedAt === undefined) return [];
  const text = `${name} was truncated within a line, whose parts arrive as separate records; ` +
    "rotate it by renaming, or have the program write whole lines";
  return [{ kind: "notice", key: noticeKey("cut", file), text }];
}
