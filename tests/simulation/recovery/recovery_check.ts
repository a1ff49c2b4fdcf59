import type { Millis } from "../../../lib/base/mod.ts";
import { LONG_LEASE, serviceSpec } from "../clients/service_spec.ts";
import type { RunUntil } from "../event_loop.ts";
import { crashProcess } from "../lifecycle.ts";
import type { NodeProcess } from "../machine.ts";
import { RELIABLE_NETWORK } from "../network.ts";
import type { Operator } from "../operator.ts";
import { hasClientCoverage } from "../required_coverage.ts";
import type { Supervisor } from "../supervisor.ts";
import type { Workload } from "../workload.ts";
import type { World } from "../world.ts";
import { checkCatchUp } from "./catch_up.ts";
import { checkCutOffWatches } from "./cut_off_watches.ts";
import { areMembersSettled, describeNodes, isLed, membersOf } from "./members.ts";
import type { OlderDisk } from "./older_disk.ts";

type Actors = {
  readonly workload: Workload;
  readonly supervisor: Supervisor;
  readonly operator: Operator;
  readonly olderDisk: OlderDisk | undefined;
};

/** Limits in virtual time for a cluster without faults. */
const LIMITS_MS = {
  /** All nodes run and follow one leader. Handshakes may have to time out first. */
  leader: 12_000,
  /** Requested changes of members are complete. */
  members: 30_000,
  /** A write through any node is acknowledged. */
  write: 5_000,
  /** Calls are answered, unused leases have expired, and nodes and watches have caught up. */
  idle: 20_000,
} as const;

/** Longest delay of a message under the fault `unreliable_network`. */
const MAX_LATENESS: Millis = 2_000;

/** Two until the loss of the leader is noticed, the others for split votes. */
const FAILOVER_TIMEOUTS = 8;

/** Time for a resumed process to find out that it has lost its role. */
const AFTER_PAUSE_MS: Millis = 500;

const RETRY_MS: Millis = 20;

const INVARIANT = "a cluster without faults recovers";

/**
 * Ends all faults and checks that the cluster recovers in time: every node serves writes, a healthy
 * leader is not deposed, a crashed one is replaced, and all nodes reach the same state.
 */
export async function checkRecovery(
  world: World,
  { workload, supervisor, operator, olderDisk }: Actors,
  runUntil: RunUntil,
): Promise<void> {
  if (world.violation !== undefined) return;
  healAll(world, supervisor);
  const recovers = async (condition: () => boolean, within: Millis, problem: string) => {
    const isMet = () => {
      operator.cleanUp();
      return condition();
    };
    if (!await runUntil(isMet, within)) {
      world.fail(INVARIANT, `${problem}: ${describeNodes(world)}`);
    }
  };
  await runUntil(() => false, remainingFaultsMs(world));
  await recovers(() => operator.isIdle, LIMITS_MS.members, "the operator gets no response");
  await recovers(() => isLed(world), LIMITS_MS.leader, "no leader");
  await checkCatchUp(world, operator, runUntil);
  const isSettled = () => areMembersSettled(world) && isLed(world);
  await recovers(isSettled, LIMITS_MS.members, "a change of members is incomplete");
  await writeThroughAllNodes(world, runUntil);
  await olderDisk?.check(runUntil);
  await removeLostNodes(world, runUntil);
  await runUntil(() => hasClientCoverage(world.settings, world.coverage), LIMITS_MS.idle);
  workload.stop();
  const isIdle = () =>
    workload.isIdle && isLed(world) && isCaughtUp(world) && world.watches.isCaughtUp() &&
    unusedServices(world).length === 0 && world.records.isIdle;
  const becomesIdle = () => runUntil(isIdle, LIMITS_MS.idle);
  if (!await becomesIdle()) world.fail(INVARIANT, `not idle: ${describe(world, workload)}`);
  await checkLeaderIsKept(world, runUntil);
  await checkFailover(world, runUntil);
  if (!await becomesIdle()) {
    world.fail(INVARIANT, `not idle after failover: ${describe(world, workload)}`);
  }
  await checkCutOffWatches(world, runUntil);
  if (!await becomesIdle()) {
    world.fail(INVARIANT, `not idle after a cut: ${describe(world, workload)}`);
  }
}

/** Delayed messages still block later ones on their link; pauses and hung writes run to their end. */
function remainingFaultsMs({ settings, processes, now }: World): Millis {
  const ends = processes.flatMap((
    { resumedAt, machine },
  ) => [resumedAt, machine.diskConditions.hangsUntil ?? 0]);
  return Math.max(
    settings.network.maxLateness + MAX_LATENESS,
    Math.max(...ends) - now + AFTER_PAUSE_MS,
  );
}

/** Services whose clients no longer send heartbeats. */
function unusedServices({ ledger }: World): string[] {
  return [...ledger.reference.services.values()]
    .filter(({ heartbeatInterval }) => heartbeatInterval < LONG_LEASE)
    .map(({ serviceId }) => serviceId);
}

/** Ends all faults and restarts all processes. */
export function healAll(world: World, supervisor: Supervisor): void {
  world.trace.note("all faults end");
  world.isHealed = true;
  world.network.healAll();
  world.network.conditions = {
    ...RELIABLE_NETWORK,
    delay: Math.min(1, world.settings.network.delay),
  };
  for (const { diskConditions } of world.machines) {
    Object.assign(diskConditions, { delay: 1, failure: 0 });
  }
  for (const process of world.processes) process.effectsLeft = Infinity;
  supervisor.startImmediately();
}

function isCaughtUp(world: World): boolean {
  return membersOf(world).every((process) =>
    world.ledger.shadow(process).applied === world.ledger.index
  );
}

async function writeThroughAllNodes(world: World, runUntil: RunUntil): Promise<void> {
  for (const process of membersOf(world)) {
    const until = world.now + LIMITS_MS.write;
    let outcome = "";
    for (let attempt = 1; outcome !== "answered" && world.now < until; attempt++) {
      if (world.violation !== undefined) return;
      outcome = await writeOnce(world, process, attempt, runUntil);
    }
    if (outcome !== "answered") {
      world.fail(INVARIANT, `write through ${process.name} fails: ${outcome}`);
    }
  }
}

/** As an operator does after the loss of a disk. */
async function removeLostNodes(world: World, runUntil: RunUntil): Promise<void> {
  for (const { nodeId } of world.machines.filter(({ diskLosses }) => diskLosses > 0)) {
    let [isRemoved, isRunning] = [false, false];
    let problem = "";
    const tryAgain = () => {
      const [process] = membersOf(world);
      if (isRemoved || isRunning || process === undefined) return isRemoved;
      isRunning = true;
      process.call((node) => node.changeMembers({ type: "remove", id: nodeId })).then((result) => {
        isRemoved = result.type === "answered";
        problem = result.type === "failed" ? result.error.message : result.type;
        world.time.after(RETRY_MS, () => isRunning = false);
      });
      return false;
    };
    if (await runUntil(tryAgain, LIMITS_MS.write)) continue;
    world.fail(INVARIANT, `cannot remove node ${nodeId}: ${problem}`);
  }
}

/** Returns "answered" or an error code. Only `resource_exhausted` is allowed, and retried. */
async function writeOnce(
  world: World,
  process: NodeProcess,
  attempt: number,
  runUntil: RunUntil,
): Promise<string> {
  let outcome: string | undefined;
  const service = serviceSpec(
    `last-${process.nodeId}`,
    `${process.name} ${attempt}`,
    LONG_LEASE,
    process.nodeId,
  );
  const command = { type: "register", service } as const;
  process.call((node) => node.propose(command)).then((result) => {
    outcome = result.type === "failed" ? result.error.code : result.type;
    if (result.type !== "answered") return;
    world.onAcknowledged({ command, revision: result.value.revision, by: process });
  }, (error) => outcome = String(error));
  await runUntil(() => outcome !== undefined, LIMITS_MS.write);
  if (outcome === "resource_exhausted") await runUntil(() => false, 20);
  else if (outcome !== "answered") {
    world.fail(INVARIANT, `write through ${process.name} fails: ${outcome}`);
  }
  return outcome ?? "no response";
}

/**
 * A follower that does not receive the leader's messages, or returns from a partition, does not depose
 * the leader (thesis 4.2.3 and 9.6).
 */
async function checkLeaderIsKept(world: World, runUntil: RunUntil): Promise<void> {
  const { leader } = world;
  const follower = membersOf(world).find((process) => process !== leader);
  const hasQuorum = 2 * (membersOf(world).length - 1) > membersOf(world).length;
  if (leader === undefined || follower === undefined || !hasQuorum) return;
  const span = 6 * world.settings.cluster.electionTimeout;
  const { term } = leader.status;
  const isDeposed = () => leader.status.role !== "leader" || leader.status.term !== term;
  const check = async (situation: string) => {
    if (!await runUntil(isDeposed, span)) return;
    world.fail("a healthy leader is not deposed", `${leader.name} was deposed while ${situation}`);
  };
  world.network.cut(leader.nodeId, follower.nodeId);
  await check(`it could not send to ${follower.name}`);
  world.network.healAll();
  await check(`it could send to ${follower.name} again`);
  for (const { nodeId } of world.machines) {
    world.network.cut(nodeId, follower.nodeId);
    world.network.cut(follower.nodeId, nodeId);
  }
  await check(`${follower.name} was isolated`);
  world.network.healAll();
  await check(`${follower.name} returned`);
}

/**
 * After a crash of the leader another node leads within a few election timeouts. Without a quorum the
 * crashed node must restart first.
 */
async function checkFailover(world: World, runUntil: RunUntil): Promise<void> {
  const { leader } = world;
  if (leader === undefined) return;
  const hasQuorum = 2 * (membersOf(world).length - 1) > membersOf(world).length;
  crashProcess(world, leader, "failover check");
  const hasNewLeader = () => world.leader?.status.ready === true && world.leader !== leader;
  const timeouts = FAILOVER_TIMEOUTS * world.settings.cluster.electionTimeout;
  const within = hasQuorum ? timeouts : LIMITS_MS.leader;
  if (await runUntil(hasNewLeader, within)) return;
  world.fail(INVARIANT, `no leader within ${within} ms after the crash of ${leader.name}`);
}

function describe(world: World, workload: Workload): string {
  return [
    workload.isIdle ? "" : "calls without a response",
    world.watches.isCaughtUp() ? "" : "watches behind",
    unusedServices(world).join(),
    world.records.describeWaiting(),
    `${world.ledger.index} entries; ${describeNodes(world)}`,
  ].filter((part) => part !== "").join("; ");
}
