import { GrpcClient } from "../../../tests/support/grpc_client.ts";
import { createPipeline } from "../../../tests/support/user_pipelines.ts";
import type { Program } from "../../program.ts";
import { LARGE_BUFFER } from "../records.ts";
import { STABLE_LEADER, startNodes } from "../support/clusters.ts";
import {
  encodeBatches,
  pushBatches,
  type RecordLoad,
  scaleLoad,
  SOURCE,
} from "../support/record_source.ts";
import { secondsOf } from "../support/services.ts";

const LOAD: RecordLoad = { payloadBytes: 200, batchSize: 100, recordCount: 200_000 };

/** The worker keeps the partitions that it claims with their first push. */
const SETTINGS = { ...LARGE_BUFFER, ...STABLE_LEADER, CONVEYOR_RECORDS__BALANCE: "false" } as const;

/** Acknowledged records per second of a worker beside three voters. */
export async function measurePushes(program: Program, scale: number): Promise<number> {
  await using cleanUp = new AsyncDisposableStack();
  const cluster = cleanUp.adopt(await startNodes(3, SETTINGS, program), (it) => it.dispose());
  const worker = await cluster.createWorker().start({ program });
  const client = cleanUp.use(new GrpcClient(await worker.process.address()));
  await createPipeline(client, { id: "bench", edges: [[SOURCE, "sink"]], services: {} });
  const load = scaleLoad(LOAD, scale);
  const batches = encodeBatches(load);
  return load.recordCount / await secondsOf(() => pushBatches(client, batches, load));
}
