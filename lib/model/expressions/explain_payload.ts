/** Bytes before the value in the format of Confluent's Schema Registry: 0 and the id of a schema. */
const SCHEMA_HEAD_BYTES = 5;

/** Says what a payload that is not JSON seems to be, and what to do; undefined if that is unknown. */
export function explainPayload(payload: Uint8Array): string | undefined {
  if (payload.length === 0) {
    return "the payload is empty, like that of a Kafka tombstone; leave such records out with " +
      "an earlier step `filter: size(record.payload) > 0`";
  }
  if (payload[0] === 0 && payload[1] === 0 && payload.length >= SCHEMA_HEAD_BYTES) {
    const id = new DataView(payload.buffer, payload.byteOffset).getUint32(1);
    return "the payload is not JSON: it seems to be Avro or Protobuf in the format of Confluent's " +
      `Schema Registry (schema ${id}); decode it with a transform service`;
  }
  if (payload[0] === 0x1f && payload[1] === 0x8b) {
    return "the payload is not JSON: it seems to be compressed with gzip; send it uncompressed";
  }
  return undefined;
}
