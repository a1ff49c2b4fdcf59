/**
 * Transactions that can still add rows before those that are visible: a row with id 6 can be committed
 * before the one with id 5.
 */
import { type Backoff, backoffPause, type Millis, STEP_LIMITS } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import type { StepContext } from "../../steps/step.ts";

const PAUSES: Backoff = { initial: 20, max: 1_000 };
const WARN_AFTER_MS = 60_000;

export type Transaction = { readonly id: string; readonly name: string };

type SystemNames = { readonly product: string; readonly step: string };

/** Waits for the transactions that each of `lists` has at first. Returns the reason if some outlast the limit. */
export async function waitUntilEnded(
  system: SystemNames,
  lists: readonly (() => Promise<readonly Transaction[]>)[],
  { clock, timers, logger, status, pipelineId, stageId }: StepContext,
  signal: AbortSignal,
  limitMs: Millis,
): Promise<string | undefined> {
  const startMs = clock.monotonic();
  let hasWarned = false;
  const report = (reason: string, waitedMs: Millis): void => {
    if (waitedMs < STEP_LIMITS.slowCallMs) return;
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
        const ms = backoffPause(PAUSES, attempts);
        const reason =
          `new rows wait for open transactions in ${system.product}, which may add rows before ` +
          `them; commit or end ${open.map(({ name }) => name).join(", ")}`;
        const waitedMs = clock.monotonic() - startMs;
        if (waitedMs >= limitMs) return reason;
        report(reason, waitedMs);
        await sleep(timers, Math.min(ms, limitMs - waitedMs), signal);
        const ids = new Set((await list()).map(({ id }) => id));
        open = open.filter(({ id }) => ids.has(id));
      }
    }
    return undefined;
  } finally {
    status.report({ kind: "wait", key: "transactions", text: undefined });
  }
}
