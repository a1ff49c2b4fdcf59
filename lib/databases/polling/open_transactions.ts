/**
 * Transactions that can still add rows before those that are visible: a row with id 6 can be committed
 * before the one with id 5.
 */
import { backoffPause, STEP_LIMITS } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import type { StepContext } from "../../steps/step.ts";

const [MIN_POLL_MS, MAX_POLL_MS] = [20, 1_000];
const WARN_AFTER_MS = 60_000;

export type Transaction = { readonly id: string; readonly name: string };

type SystemNames = { readonly product: string; readonly step: string };

/** Waits for the transactions that each of `lists` has at first. `system` is for messages. */
export async function waitUntilEnded(
  system: SystemNames,
  lists: readonly (() => Promise<readonly Transaction[]>)[],
  { clock, timers, logger, status, pipelineId, stageId }: StepContext,
  signal: AbortSignal,
): Promise<void> {
  const startMs = clock.monotonic();
  let hasWarned = false;
  const report = (open: readonly Transaction[]) => {
    const waitedMs = clock.monotonic() - startMs;
    if (waitedMs < STEP_LIMITS.slowCallMs) return;
    const reason =
      `new rows wait for open transactions in ${system.product}, which may add rows before ` +
      `them; commit or end ${open.map(({ name }) => name).join(", ")}`;
    status.report({ kind: "wait", key: "transactions", text: reason });
    if (hasWarned || waitedMs < WARN_AFTER_MS) return;
    hasWarned = true;
    logger.warn(
      `${system.step}: source ${pipelineId}/${stageId}: ${reason}`,
    );
  };
  try {
    for (const list of lists) {
      let open = await list();
      for (let attempts = 1; open.length > 0; attempts++) {
        const ms = backoffPause({ initial: MIN_POLL_MS, max: MAX_POLL_MS }, attempts);
        report(open);
        await sleep(timers, ms, signal);
        const ids = new Set((await list()).map(({ id }) => id));
        open = open.filter(({ id }) => ids.has(id));
      }
    }
  } finally {
    status.report({ kind: "wait", key: "transactions", text: undefined });
  }
}
