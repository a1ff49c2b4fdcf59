import v8 from "node:v8";
import { runInNewContext } from "node:vm";
import { eventually } from "./eventually.ts";

function collectGarbage(): void {
  v8.setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc");
  // Buffers are freed in the background; the second collection waits for that.
  collect();
  collect();
}

/** Size of the array buffers that are still referenced. */
export function referencedBufferBytes(): number {
  collectGarbage();
  return Deno.memoryUsage().external;
}

/** Resolves once most objects are freed; the runtime can still refer to the latest ones. */
export function untilFreed(what: string, references: readonly WeakRef<object>[]): Promise<void> {
  return eventually(`${what} are freed`, () => {
    collectGarbage();
    return references.filter((it) => it.deref() !== undefined).length < references.length / 2;
  });
}
