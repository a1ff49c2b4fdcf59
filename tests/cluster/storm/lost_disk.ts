// Which records were on the disk of a node that is lost for good.

import { nodeId } from "../../../lib/base/mod.ts";
import { RecordBuffer } from "../../../lib/engine/buffer/mod.ts";
import { Audiences } from "../../../lib/engine/store/audiences.ts";
import { DeadLetterIndex } from "../../../lib/engine/store/dead_letter_index.ts";
import { IdempotencyKeyLog } from "../../../lib/engine/store/idempotency_key_log.ts";
import { recoverRecords } from "../../../lib/engine/store/recovery.ts";
import { openDataDir } from "../../../lib/cluster/storage/mod.ts";
import type { ClusterNode } from "../../support/cluster.ts";

const SETTINGS = { maxTotalRecords: Infinity, maxPerStage: Infinity, backpressureThreshold: 1 };

/** Reads the disk of a node that was killed, as the node would. Returns the highest number by partition. */
export async function readLostDisk({ id, dataDir }: ClusterNode): Promise<Map<string, number>> {
  const dir = await openDataDir(dataDir, nodeId(id), () => {
    throw new Error(`${dataDir} is empty`);
  });
  const buffer = new RecordBuffer(SETTINGS);
  try {
    const parts = {
      audiences: new Audiences(),
      keys: new IdempotencyKeyLog(),
      deadLetterIndex: new DeadLetterIndex(),
    };
    await recoverRecords({ ...parts, buffer, store: dir.records }, 0);
  } finally {
    dir.close();
  }
  const partitions = [...buffer.sources()].flatMap((source) => [...source.partitions()]);
  return new Map(
    partitions.filter(({ numbered }) => !numbered.isEmpty)
      .map((
        { sourceId, number, numbered },
      ) => [`${sourceId}/${number}`, Number(numbered.lastNumber)]),
  );
}
