import { RecordBuffer } from "../buffer/mod.ts";
import type { ItemPosition, RecordStore, RecordVisitor } from "../../cluster/storage/mod.ts";
import { Audiences } from "./audiences.ts";
import { DeadLetterIndex } from "./dead_letter_index.ts";
import { IdempotencyKeyLog } from "./idempotency_key_log.ts";
import { recoverRecords } from "./recovery.ts";

/** Recovery enforces no limits. */
const SETTINGS = { maxTotalRecords: 1, maxPerStage: 1, backpressureThreshold: 1 };

/**
 * Recovers the records as a starting node does, and throws the same errors. Returns their positions, with
 * those of copies for other nodes, and their number without these. May write to the store.
 */
export async function checkStoredRecords(
  store: RecordStore,
): Promise<{ readonly positions: readonly ItemPosition[]; readonly waiting: number }> {
  const positions: ItemPosition[] = [];
  const recover = (visitor: RecordVisitor) =>
    store.recover({
      ...visitor,
      item(position, ...rest) {
        positions.push(position);
        visitor.item(position, ...rest);
      },
    });
  const { storedCopies } = await recoverRecords({
    store: { recover, write: (write) => store.write(write) },
    buffer: new RecordBuffer(SETTINGS),
    audiences: new Audiences(),
    keys: new IdempotencyKeyLog(),
    deadLetterIndex: new DeadLetterIndex(),
  }, 0);
  return { positions, waiting: positions.length - storedCopies.length };
}
