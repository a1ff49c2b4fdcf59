import v8 from "node:v8";
import { runInNewContext } from "node:vm";

/** Size of the array buffers that are still referenced. */
export function referencedBufferBytes(): number {
  v8.setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc");
  // Buffers are freed in the background; the second collection waits for that.
  collect();
  collect();
  return Deno.memoryUsage().external;
}
