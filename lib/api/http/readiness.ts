import { ConveyorError, HTTP_LIMITS, type Timers } from "../../base/mod.ts";

/** One condition for readiness. */
export type ReadinessCheck = {
  readonly name: string;
  readonly ok: boolean;
  /** Set if `ok` is false. */
  readonly reason?: string;
};

export type Readiness = { readonly ready: boolean; readonly checks: readonly ReadinessCheck[] };

/** Functions that query a started node. */
export type ReadinessProbes = {
  readonly hasLeader: () => boolean;
  /** Succeeds only with a quorum, and after all committed writes are applied on this node. */
  readonly readLinearizable: (signal: AbortSignal) => Promise<unknown>;
  /** Says why the copies of records are not whole yet. Without it, they are not checked. */
  readonly findCopyProblem?: () => Promise<string | undefined>;
};

/**
 * Runs the checks in order and stops at the first that fails. `probes` is undefined while the node
 * starts.
 */
export async function checkReadiness(
  probes: ReadinessProbes | undefined,
  isStopping: boolean,
  timers: Timers,
): Promise<Readiness> {
  if (isStopping) return toReadiness([failed("running", "the node is stopping")]);
  if (probes === undefined) {
    const reason = "the node is starting: it is recovering its data or waiting for other members";
    return toReadiness([failed("running", reason)]);
  }
  const running: ReadinessCheck = { name: "running", ok: true };
  if (!probes.hasLeader()) {
    return toReadiness([running, failed("leader", "the cluster has no leader")]);
  }
  const leader: ReadinessCheck = { name: "leader", ok: true };
  const caughtUp = await checkCaughtUp(probes, timers);
  const copies = caughtUp.ok && probes.findCopyProblem !== undefined
    ? [await checkCopies(probes.findCopyProblem(), timers)]
    : [];
  return toReadiness([running, leader, caughtUp, ...copies]);
}

async function checkCopies(
  problem: Promise<string | undefined>,
  timers: Timers,
): Promise<ReadinessCheck> {
  const late = Promise.withResolvers<string>();
  const cancel = timers.after(
    HTTP_LIMITS.readinessTimeoutMs,
    () => late.resolve("not all nodes have reported their copies yet"),
  );
  const reason = await Promise.race([problem, late.promise]).finally(cancel);
  return reason === undefined ? { name: "copies", ok: true } : failed("copies", reason);
}

async function checkCaughtUp(probes: ReadinessProbes, timers: Timers): Promise<ReadinessCheck> {
  const controller = new AbortController();
  const cancel = timers.after(HTTP_LIMITS.readinessTimeoutMs, () => controller.abort());
  try {
    await probes.readLinearizable(controller.signal);
    return { name: "caught_up", ok: true };
  } catch (error) {
    if (error instanceof ConveyorError && error.code !== "cancelled") {
      return failed("caught_up", error.message);
    }
    const { readinessTimeoutMs } = HTTP_LIMITS;
    return failed("caught_up", `no linearizable read succeeded within ${readinessTimeoutMs} ms`);
  } finally {
    cancel();
  }
}

function failed(name: string, reason: string): ReadinessCheck {
  return { name, ok: false, reason };
}

function toReadiness(checks: readonly ReadinessCheck[]): Readiness {
  return { ready: checks.every(({ ok }) => ok), checks };
}
