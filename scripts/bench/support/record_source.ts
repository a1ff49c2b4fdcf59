/** Pushes records to a node and counts acks, with little CPU beside what the node needs. */
import type { Buffer } from "node:buffer";
import { PROTOS } from "../../../tests/support/nodes.ts";
import type { GrpcClient } from "../../../tests/support/grpc_client.ts";
import { recordsOf } from "../../../tests/support/source_stream.ts";

export type RecordLoad = {
  readonly recordCount: number;
  readonly payloadBytes: number;
  readonly batchSize: number;
};

export const SOURCE = "bench";

const PARTITIONS = 4;
/** Unacknowledged records per partition, at least one batch. */
const WINDOW = 1_000;
/** First byte of a PushResponse with an ack; credits and backpressure have others. */
const ACK_TAG = 0x0a;

const { PushRecords } = PROTOS.source;

/** Encoded push requests of one partition. */
type Batches = readonly Buffer[];

/** The load with a share of its records, but whole batches for each partition. */
export function scaleLoad(load: RecordLoad, scale: number): RecordLoad {
  const unit = load.batchSize * PARTITIONS;
  return { ...load, recordCount: Math.ceil(load.recordCount * scale / unit) * unit };
}

/** Encodes the load before the measurement starts. */
export function encodeBatches({ recordCount, payloadBytes, batchSize }: RecordLoad): Batches[] {
  const payload = new Uint8Array(payloadBytes).fill(7);
  const batchCount = recordCount / batchSize / PARTITIONS;
  return Array.from(
    { length: PARTITIONS },
    (_, partition) =>
      Array.from({ length: batchCount }, (_, i) => {
        const range = [i * batchSize + 1, (i + 1) * batchSize] as const;
        const records = recordsOf(SOURCE, range, () => payload, partition);
        return PushRecords.requestSerialize({ batch: { records } });
      }),
  );
}

/** Resolves once every batch is acknowledged. */
export async function pushBatches(
  client: GrpcClient,
  partitions: readonly Batches[],
  { batchSize }: RecordLoad,
): Promise<void> {
  const window = Math.ceil(WINDOW / batchSize);
  await Promise.all(partitions.map((batches) => pushPartition(client, batches, window)));
}

function pushPartition(client: GrpcClient, batches: Batches, window: number): Promise<void> {
  const asBytes = (bytes: Buffer) => bytes;
  const stream = client.channel.makeBidiStreamRequest(PushRecords.path, asBytes, asBytes);
  let [sent, acknowledged] = [0, 0];
  const send = () => {
    const batch = batches[sent++];
    if (batch !== undefined) stream.write(batch);
  };
  return new Promise((resolve, reject) => {
    stream.on("data", (response: Buffer) => {
      if (response[0] !== ACK_TAG) return;
      if (++acknowledged === batches.length) stream.end();
      else send();
    });
    stream.on("error", reject);
    stream.on("end", resolve);
    for (let i = 0; i < window; i++) send();
  });
}
