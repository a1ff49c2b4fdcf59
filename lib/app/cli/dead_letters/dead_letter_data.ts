import type { DeadRecord__Output } from "../../../../proto/gen/conveyor_etl/router/DeadRecord.ts";
import type { OutputFormat } from "../flags.ts";
import { formatTime } from "../output/format.ts";
import { bytesData, payloadData } from "../records/payload.ts";
import { formatRecordId } from "../../../api/operations/dead_letter_ids.ts";

/** A dead letter as data. `dead replay --from` reads it. */
export function deadLetterData(
  { record, pipeline_id, stage_id, node_id, error, attempts, failed_at }: DeadRecord__Output,
  output: OutputFormat,
  id: string = formatRecordId(record?.id),
): Record<string, unknown> {
  const data = {
    ...{ id, pipeline_id, stage_id, node_id: Number(node_id), error, attempts },
    failed_at: formatTime(failed_at),
  };
  if (record === null) return data;
  const { record_type, key, metadata, event_time, payload } = record;
  return {
    ...data,
    ...bytesData("idempotency_key", record.id?.idempotency_key ?? new Uint8Array()),
    ...(record_type !== "" && { record_type }),
    ...bytesData("key", key),
    ...(Object.keys(metadata).length > 0 && { metadata }),
    ...(event_time !== null && { event_time: formatTime(event_time) }),
    ...payloadData(payload, output),
  };
}
