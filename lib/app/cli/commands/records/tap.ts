import type { TapEvent__Output } from "../../../../../proto/gen/conveyor_etl/router/TapEvent.ts";
import { loadProtos } from "../../../../api/grpc/rpc/protos.ts";
import { withClient } from "../../client.ts";
import type { Invocation } from "../../command.ts";
import { EXIT } from "../../errors.ts";
import { formatCount, formatTime } from "../../output/format.ts";
import type { Io } from "../../io.ts";
import { printItem } from "../../output/output.ts";
import { formatRecordId } from "../../../../api/operations/mod.ts";
import { formatRecordStep, type RecordStep, recordStepData } from "../../records/record_step.ts";
import { SearchReport, whereOf } from "../../records/search_report.ts";

const RESULTS = {
  TAP_RESULT_UNSPECIFIED: "sent",
  TAP_RESULT_SENT: "sent",
  TAP_RESULT_FILTERED: "filtered",
  TAP_RESULT_WRITTEN: "written",
  TAP_RESULT_DEAD: "dead",
} as const;

/** Time between two warnings about records that `--where` leaves out. */
const WARNING_INTERVAL_MS = 10_000;

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const { args: [pipeline_id = "", stage_id = ""], servers, limit } = invocation;
  const { TapPipeline } = loadProtos().admin;
  const where = whereOf(invocation) ?? "";
  let [report, warnedAt] = [new SearchReport(), -Infinity];
  const warn = () => {
    if (report.warnings === "") return;
    io.err(report.warnings);
    [report, warnedAt] = [new SearchReport(), io.clock.monotonic()];
  };
  let count = 0;
  const onEvent = (event: TapEvent__Output): boolean => {
    report.add(event.search);
    if (io.clock.monotonic() - warnedAt >= WARNING_INTERVAL_MS) warn();
    if (event.input === null) {
      if (event.search !== null) return true;
      io.err(`records of node ${event.node_id} are missing: ${event.error}\n`);
      return true;
    }
    if (count >= limit) return false;
    printEvent(event, invocation, io);
    return ++count < limit;
  };
  if (io.isTerminal) io.err("Waiting for records. Press Ctrl-C to stop.\n");
  await withClient(servers, io, async (client) => {
    // The server ends a stream after some time.
    while (count < limit) {
      await client.readStream(TapPipeline, { pipeline_id, stage_id, where }, onEvent);
    }
  });
  warn();
  return EXIT.ok;
}

function printEvent(event: TapEvent__Output, invocation: Invocation, io: Io): void {
  const { time, node_id, truncated, skipped } = event;
  const step = toRecordStep(event);
  const data = {
    ...recordStepData(step, invocation.output),
    node_id: Number(node_id),
    time: formatTime(time),
    truncated,
    skipped: Number(skipped),
  };
  const omitted = skipped === "0" ? "" : `(${formatCount(skipped, "record")} not shown)\n`;
  printItem(io, invocation, data, () => omitted + formatRecordStep(step));
}

function toRecordStep(event: TapEvent__Output): RecordStep {
  return {
    recordId: formatRecordId(event.input?.id),
    stageId: event.stage_id,
    result: RESULTS[event.result],
    payload: event.input?.payload ?? new Uint8Array(),
    outputs: event.outputs.map(({ payload }) => payload),
    outputCount: event.output_count,
    nextStages: event.next_stages,
    error: event.error,
  };
}
