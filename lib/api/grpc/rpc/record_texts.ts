/** Errors and warnings can quote a record. These functions hide them from a client that may see no payload. */
import { type Problem, withoutRecordData } from "../../../base/mod.ts";
import type { RunReport } from "../../../cluster/state/mod.ts";
import type { StageProgress } from "../../../engine/mod.ts";
import type {
  DeadRecord,
  DeadRecord__Output,
} from "../../../../proto/gen/conveyor_etl/router/DeadRecord.ts";
import type { CallAccess } from "./call_access.ts";

type Reader = Pick<CallAccess, "seesRecords">;

const HIDDEN_TEXT = "hidden from this client, since it can quote a record";

export function showText(text: string, reader: Reader): string {
  return text === "" || reader.seesRecords ? text : HIDDEN_TEXT;
}

/** The client gets the same text as an alert. */
export function showProblem(problem: Problem, reader: Reader): Problem {
  const isOfPipeline = problem.pipelineId !== undefined;
  return !isOfPipeline || reader.seesRecords ? problem : withoutRecordData(problem);
}

export function showProgress(progress: StageProgress, reader: Reader): StageProgress {
  const { lastError, blockedBy, warnings } = progress;
  return {
    ...progress,
    lastError: lastError && showText(lastError, reader),
    blockedBy: blockedBy && showText(blockedBy, reader),
    warnings: warnings?.map((text) => showText(text, reader)),
  };
}

/** In place of the error of a run, the client gets the same text as an alert. */
export function showReport(report: RunReport, reader: Reader): RunReport {
  if (reader.seesRecords) return report;
  const { error, cause, log, tables } = report;
  return {
    ...report,
    error: error && (cause || HIDDEN_TEXT),
    log: showText(log, reader),
    tables: tables.map((table) => ({ ...table, cursor: showText(table.cursor, reader) })),
  };
}

/** Keeps where and when a record has failed. Its key and other metadata can have values too. */
export function withoutPayload({ record, ...letter }: DeadRecord__Output): DeadRecord {
  const { source_id = "", partition = 0, sequence_number = "0" } = record?.id ?? {};
  const metadata = Object.fromEntries(
    Object.entries(record?.metadata ?? {}).filter(([name]) => name === "file" || name === "line"),
  );
  const id = { source_id, partition, sequence_number };
  return { ...letter, error: HIDDEN_TEXT, record: { id, metadata } };
}
