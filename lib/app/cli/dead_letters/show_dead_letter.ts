import type { DeadRecord__Output } from "../../../../proto/gen/conveyor_etl/router/DeadRecord.ts";
import type { Invocation } from "../command.ts";
import { escapeControlCharacters, formatTime } from "../output/format.ts";
import type { Io } from "../io.ts";
import { printItem } from "../output/output.ts";
import { formatBytes, payloadData } from "../records/payload.ts";
import { formatRecordId } from "../../../api/operations/mod.ts";
import { deadLetterData } from "./dead_letter_data.ts";

/** Prints a dead letter with its whole payload. */
export function showDeadLetter(letter: DeadRecord__Output, invocation: Invocation, io: Io): void {
  const data = deadLetterData(letter, invocation.output);
  printItem(io, invocation, data, () => formatDeadLetter(letter));
}

function formatDeadLetter(
  { record, stage_id, node_id, error, attempts, failed_at }: DeadRecord__Output,
): string {
  const metadata = Object.entries(record?.metadata ?? {}).map(([key, value]) => `${key}=${value}`);
  const rows = [
    ["Record", formatRecordId(record?.id)],
    ["Stage", stage_id],
    ["Node", node_id === "0" ? "all" : node_id],
    ["Reason", error],
    ["Attempts", String(attempts)],
    ["Failed at", formatTime(failed_at)],
    ["Type", record?.record_type ?? ""],
    ["Key", formatBytes(record?.key ?? new Uint8Array())],
    ["Metadata", metadata.join(", ")],
    ["Event time", formatTime(record?.event_time)],
  ].filter(([, value]) => value !== "");
  const head = rows.map(([name, value = ""]) => {
    return `${`${name}:`.padEnd(14)}${escapeControlCharacters(value)}`;
  });
  return `${head.join("\n")}\n\n${formatPayload(record?.payload ?? new Uint8Array())}\n`;
}

/** JSON is indented. */
function formatPayload(bytes: Uint8Array): string {
  const { payload } = payloadData(bytes, "json");
  return payload === undefined ? formatBytes(bytes) : JSON.stringify(payload, null, 2);
}
