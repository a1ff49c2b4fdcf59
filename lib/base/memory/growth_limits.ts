import { DELIVERY_LIMITS, type DeliveryLimits, MIB } from "../mod.ts";
import type { MemoryUse } from "./process_memory.ts";

/** The memory for which `DELIVERY_LIMITS` is made. */
const BASE_MEMORY_BYTES = 512 * MIB;
/** Delivering an output record needs up to four times its size in memory. */
const GROWTH_SHARE = 1 / 4;

/** Returns the limits above which records become dead letters for lack of memory. */
export function findGrowthLimits(
  { limit, heapLimit }: Pick<MemoryUse, "limit" | "heapLimit">,
): Pick<DeliveryLimits, "recordGrowthBytes" | "batchLetterBytes"> {
  const spareBytes = Math.max(0, Math.min(limit, heapLimit) - BASE_MEMORY_BYTES);
  const extraBytes = Math.floor(GROWTH_SHARE * spareBytes);
  return {
    recordGrowthBytes: DELIVERY_LIMITS.recordGrowthBytes + extraBytes,
    batchLetterBytes: DELIVERY_LIMITS.batchLetterBytes + extraBytes,
  };
}
