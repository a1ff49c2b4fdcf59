import { type ConveyorError, type Millis, WATCH_LIMITS } from "../../../lib/base/mod.ts";
import { LONG_LEASE } from "../clients/service_spec.ts";
import type { RunUntil } from "../event_loop.ts";
import type { NodeProcess } from "../machine.ts";
import type { World } from "../world.ts";
import { membersOf } from "./members.ts";

export const CUT_OFF_WATCHES = "a watch ends when its node loses the majority";

/** The manual promises 3 s plus four election timeouts. The node checks that twice a second. */
const endsWithinMs = ({ cluster, drift }: World["settings"]): Millis =>
  (3_500 + 4 * cluster.electionTimeout) * (1 + 2 * drift) + IN_FLIGHT_MS;

/** Messages that were on their way at the cut have arrived by then. */
const IN_FLIGHT_MS: Millis = 50;

const SIDECAR = {
  sidecarId: "watching",
  podName: "watching",
  namespace: "",
  endpoint: "10.0.1.1:1",
  localServices: [],
  heartbeatInterval: LONG_LEASE,
};

/** Cuts off one node of a healthy cluster. Its watches must end, and those of the majority must not. */
export async function checkCutOffWatches(world: World, runUntil: RunUntil): Promise<void> {
  const random = world.random("cut-off watches");
  const [victim, ...others] = random.shuffle(membersOf(world));
  if (victim === undefined || others.length === 0 || !random.chance(0.4)) return;
  const fail = (problem: string) => world.fail(CUT_OFF_WATCHES, problem);
  void victim.call((node) => node.propose({ type: "register_sidecar", sidecar: SIDECAR }));
  const isRegistered = () => world.ledger.reference.sidecars.get(SIDECAR.sidecarId) !== undefined;
  if (!await runUntil(isRegistered, 5_000)) return;

  const lost = watchBoth(world, victim);
  const kept = others.length > 1 ? others.map((process) => watchBoth(world, process)) : [];
  // A bookmark becomes due after the cut.
  await runUntil(() => false, WATCH_LIMITS.bookmarkIntervalMs - random.between(0, 3_000));
  const direction = random.pick(["both", "from", "to"]);
  for (const { nodeId } of others) {
    if (direction !== "to") world.network.cut(victim.nodeId, nodeId);
    if (direction !== "from") world.network.cut(nodeId, victim.nodeId);
  }
  const cutAt = world.now;
  world.coverage.count("watches cut off");
  await runUntil(() => false, endsWithinMs(world.settings));

  if (lost.lastBookmarkAt > cutAt + IN_FLIGHT_MS) fail(`${victim.name} sends a bookmark`);
  if (lost.codes.join() !== "unavailable,unavailable") {
    fail(`the two watches of ${victim.name} end with [${lost.codes}]`);
  }
  if (kept.some(({ codes }) => codes.length > 0)) fail("a watch of the majority ends");
  world.network.healAll();
}

function watchBoth(world: World, process: NodeProcess) {
  const seen = { lastBookmarkAt: 0, codes: [] as string[] };
  const end = (error: Error) => void seen.codes.push((error as ConveyorError).code);
  const next = ({ type }: { type: string }) => {
    if (type === "bookmark") seen.lastBookmarkAt = world.now;
  };
  process.run(() => {
    const plane = process.node!.controlPlane;
    const consistency = "linearizable";
    const filter = { labels: new Map(), includeUnhealthy: true };
    const request = { filter, startRevision: 0, sendBookmarks: true, consistency } as const;
    plane.watchServices(request, { next, end });
    plane.watchAssignments(SIDECAR.sidecarId, { consistency }, { next: () => {}, end });
  });
  return seen;
}
