import { Buffer, isUtf8 } from "node:buffer";
import { isJson, type StepRecord } from "../../model/record/mod.ts";

/** A dead letter as a JSON object, with the names that `dead export` uses. Throws RecordError if that is too large. */
export function withFailure(record: StepRecord): StepRecord {
  const { sourceId, partition, sequenceNumber, idempotencyKey, metadata } = record;
  const key = Buffer.from(idempotencyKey).toString("base64url");
  const head = JSON.stringify({
    id: `${sourceId}/${partition}/${sequenceNumber}${key && `#${key}`}`,
    pipeline_id: metadata.get("conveyor.pipeline") ?? "",
    stage_id: metadata.get("conveyor.stage") ?? "",
    error: metadata.get("conveyor.error") ?? "",
    attempts: Number(metadata.get("conveyor.attempts") ?? 0),
  });
  return record.withPayload(`${head.slice(0, -1)},${payloadField(record.payload)}}`);
}

function payloadField(payload: Uint8Array): string {
  const bytes = Buffer.from(payload);
  if (!isUtf8(bytes)) return `"payload_base64":"${bytes.toString("base64")}"`;
  const text = bytes.toString();
  return isJson(text) ? `"payload":${text.trim()}` : `"payload_text":${JSON.stringify(text)}`;
}
