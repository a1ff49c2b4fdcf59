import type { Millis } from "../../../lib/base/mod.ts";
import { sleep } from "../../../lib/base/wait.ts";
import { stopProcess } from "../lifecycle.ts";
import type { Supervisor } from "../supervisor.ts";
import type { World } from "../world.ts";
import type { Input } from "./input.ts";
import type { Target } from "./target.ts";

export const LONE_STOPS = "stops of a writer after all other voters";

const SETTLE_MS: Millis = 1_000;
const WRITE_MS: Millis = 2_000;
/** Shorter than a lease, so the last node still delivers. */
const ALONE_MS: Millis = 400;

/**
 * Restarts the voters, and stops one that delivers last. It then has finished records that are neither stored
 * nor committed. Random stops nearly always miss this state: a majority returns while the stop waits for it.
 */
export async function stopWriterLast(
  world: World,
  supervisor: Supervisor,
  input: Input,
  target: Target,
): Promise<void> {
  await sleep(world.time, SETTLE_MS);
  const writer = await Promise.race([target.nextWriter(), sleep(world.time, WRITE_MS)]);
  const others = world.servingProcesses
    .filter((it) => it !== writer && it.records !== undefined && !it.machine.isWorker);
  if (!writer || writer.machine.isWorker || others.length === 0) return;
  supervisor.suspendStarts();
  const stops = others.map((process) => stopProcess(world, process));
  await sleep(world.time, target.random.between(0, ALONE_MS));
  input.stop();
  if (writer.isServing) stops.push(stopProcess(world, writer));
  await Promise.all(stops);
  world.coverage.count(LONE_STOPS);
  supervisor.startImmediately();
}
