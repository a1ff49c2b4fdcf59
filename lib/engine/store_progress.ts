import { ConveyorError, RECORD_LIMITS } from "../base/mod.ts";
import type { NodeParts } from "./node_parts.ts";
import type { LateWrites } from "./sources/late_writes.ts";
import { encodeReceipts } from "./store/receipt_notes.ts";
import type { RecordWriter } from "./store/record_writer.ts";

export type StoreProgressOptions = Pick<NodeParts, "plane" | "buffer" | "timers" | "logger"> & {
  readonly lateWrites: LateWrites | undefined;
  readonly writer: RecordWriter;
};

/**
 * Stores what the last commit of a stop has not covered, so that the next start sends no sink a record again.
 * Returns a warning if that fails.
 */
export async function storeProgress(options: StoreProgressOptions): Promise<string | undefined> {
  const { timers, logger } = options;
  const late = Promise.withResolvers<void>();
  const cancel = timers.after(RECORD_LIMITS.lateWriteMs, () => {
    late.reject(new ConveyorError("deadline_exceeded", "the disk does not respond"));
  });
  try {
    await Promise.race([write(options), late.promise]);
    return undefined;
  } catch (error) {
    if (!(error instanceof ConveyorError)) throw error;
    const warning = "cannot store what the sinks have written, so the next start can send it " +
      `again: ${error.message}`;
    logger.warn(warning);
    return warning;
  } finally {
    cancel();
  }
}

async function write({ buffer, lateWrites, writer }: StoreProgressOptions): Promise<void> {
  // A receipt names its records by their positions in the store.
  await lateWrites?.storeRest();
  const notes = encodeReceipts(buffer);
  if (notes.length > 0) await writer.writeOnce({ notes });
}
