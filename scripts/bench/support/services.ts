import { PROTOS } from "../../../tests/support/nodes.ts";
import type { Member } from "./clusters.ts";
import { registration } from "./requests.ts";

const CONCURRENCY = 128;

/** Registers services `from` up to, but not including, `to`. */
export async function registerServices(
  { client }: Member,
  from: number,
  to: number,
): Promise<void> {
  let next = from;
  await Promise.all(Array.from({ length: CONCURRENCY }, async () => {
    while (next < to) await client.call(PROTOS.registry.Register, registration(next++));
  }));
}

/** Seconds that `work` takes. */
export async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  const startedAt = performance.now();
  await work();
  return (performance.now() - startedAt) / 1_000;
}
