import type { Millis } from "../../../base/mod.ts";
import { sleep } from "../../../base/wait.ts";
import type { Call } from "./call.ts";
import type { HandlerContext } from "./handler_context.ts";

/** A node notices within this time that a manifest is gone from its `--pipelines`. */
const NOTICED_MS: Millis = 2_000;
const POLL_MS: Millis = 250;

/**
 * Says why a deleted pipeline or job would return; undefined if no node has its manifest in `--pipelines`.
 * It waits for the node, since a script removes the file and deletes at once.
 */
export async function findReturn(
  { progress, timers }: Pick<HandlerContext, "progress" | "timers">,
  id: string,
  { signal }: Call,
  waitMs: Millis = NOTICED_MS,
): Promise<string | undefined> {
  for (let waitedMs = 0;; waitedMs += POLL_MS) {
    const { manifestFiles: [file] = [] } = await progress.report(id);
    if (file === undefined) return undefined;
    if (waitedMs >= waitMs) {
      return `${
        JSON.stringify(id)
      } returns from ${file}, and then reads its sources from the start`;
    }
    await sleep(timers, POLL_MS, signal);
  }
}
