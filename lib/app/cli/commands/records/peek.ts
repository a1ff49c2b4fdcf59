import type { WaitingRecord__Output } from "../../../../../proto/gen/conveyor_etl/router/WaitingRecord.ts";
import { loadProtos } from "../../../../api/grpc/rpc/protos.ts";
import { formatRecordId } from "../../../../api/operations/mod.ts";
import { callOnce } from "../../client.ts";
import type { Invocation } from "../../command.ts";
import { CommandError, EXIT } from "../../errors.ts";
import { formatTime } from "../../output/format.ts";
import type { Io } from "../../io.ts";
import { printResult } from "../../output/output.ts";
import { formatTable } from "../../output/table.ts";
import { bytesData, formatBytes, payloadData } from "../../records/payload.ts";
import { SearchReport, whereOf } from "../../records/search_report.ts";

/** UTF-16 units of a payload in the table. */
const COLUMN_LENGTH = 120;
const MAX_UINT32 = 2 ** 32 - 1;

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const { args: [pipeline_id = ""], servers, limit } = invocation;
  const where = whereOf(invocation) ?? "";
  const request = {
    pipeline_id,
    limit: limit === Infinity ? 0 : Math.min(limit, MAX_UINT32),
    where,
  };
  const { records, counts, unreachable_nodes: unreachable } = await callOnce(
    servers,
    io,
    loadProtos().admin.ListWaitingRecords,
    request,
  );
  const empty = where === "" ? "no waiting records" : "no waiting record matches";
  const rows = records.map(({ record, node_id, since }) => [
    formatRecordId(record?.id),
    node_id,
    formatTime(since),
    formatBytes(record?.payload ?? new Uint8Array(), COLUMN_LENGTH),
  ]);
  printResult(
    io,
    invocation,
    { records: records.map((it) => toData(it, invocation)) },
    () => formatTable(["RECORD", "NODE", "WAITING SINCE", "PAYLOAD"], rows, empty),
  );
  const report = new SearchReport("could not be searched in time");
  report.add(counts);
  if (report.warnings !== "") io.err(report.warnings);
  if (unreachable.length === 0) return report.hasFailedForAll ? EXIT.failure : EXIT.ok;
  throw new CommandError(
    `the list may be incomplete: node ${unreachable.join(", ")} does not respond, or is too old`,
  );
}

function toData(waiting: WaitingRecord__Output, { output }: Invocation): Record<string, unknown> {
  const { record, node_id, since, stage_id, truncated } = waiting;
  const { key = new Uint8Array(), payload = new Uint8Array(), metadata = {} } = record ?? {};
  return {
    id: formatRecordId(record?.id),
    node_id: Number(node_id),
    since: formatTime(since),
    ...(stage_id !== "" && { stage_id }),
    ...bytesData("key", key),
    ...(Object.keys(metadata).length > 0 && { metadata }),
    ...payloadData(payload, output),
    truncated,
  };
}
