import type { Millis } from "../../../lib/base/mod.ts";
import { sleep } from "../../../lib/base/wait.ts";
import { NodeControlPlane } from "../../../lib/cluster/node/control_plane.ts";
import { all, patch } from "../mutants/mutant.ts";
import { explain } from "../sweep.ts";
import { addWorker } from "../workers.ts";
import { BalanceCluster } from "./cluster.ts";
import { BALANCE_CHECKS } from "./oracle.ts";

/** What the leader sends. A request counts once, whether it asks or answers. */
export type LeaderCost = { readonly requests: number; readonly raftMessages: number };

export type ScaleResult = {
  /** From the start of the workers until the shares are even and handed over. */
  readonly evenAfterMs: Millis;
  readonly moveCount: number;
  readonly untilEven: LeaderCost;
  /** Per second, once nothing changes. */
  readonly idle: LeaderCost;
};

const TOPIC_PARTITIONS = 20;
const IDLE_SECS = 5;

/** Three voters own all partitions, which wait for records. Then all workers start at once. */
export async function simulateScale(workers: number, partitions: number): Promise<ScaleResult> {
  const cluster = new BalanceCluster(1, 3);
  const { world, oracle, systems } = cluster;
  systems.isProducing = false;
  const meter = new LeaderMeter(cluster);
  const waitUntilEven = () =>
    cluster.waitOut(BALANCE_CHECKS.even, () => {
      const { hasUnsettled } = world.ledger.reference.offsets;
      return oracle.findImbalance() ?? (hasUnsettled ? "a hand-over does not end" : undefined);
    });
  let measured: ScaleResult | undefined;
  const result = await cluster.run(async () => {
    for (let left = partitions; left > 0; left -= TOPIC_PARTITIONS) {
      const partitionCount = Math.min(left, TOPIC_PARTITIONS);
      await cluster.create({
        id: `topic-${left}`,
        input: "topic",
        partitionCount,
        node: 0,
        hasHolds: false,
      });
    }
    await waitUntilEven();
    meter.take();
    const startedAt = world.now;
    await Promise.all(Array.from({ length: workers }, () => addWorker(world)));
    await waitUntilEven();
    const evenAfterMs = world.now - startedAt;
    const untilEven = meter.take();
    await sleep(world.time, 2_000);
    meter.take();
    await sleep(world.time, IDLE_SECS * 1_000);
    measured = { evenAfterMs, moveCount: oracle.moveCount, untilEven, idle: meter.take(IDLE_SECS) };
  }, 30).finally(meter.stop);
  if (measured === undefined) throw new Error(explain(result));
  return measured;
}

class LeaderMeter {
  readonly stop: () => void;
  #requests = 0;
  #raftMessages = 0;

  constructor({ world }: BalanceCluster) {
    const count = (plane: NodeControlPlane) => {
      if (plane === world.leader?.node?.controlPlane) this.#requests++;
    };
    const { prototype } = NodeControlPlane;
    this.stop = all(
      patch(prototype, "handleForwarded", (original) =>
        function (this: NodeControlPlane, ...args) {
          count(this);
          return original.apply(this, args);
        }),
      patch(prototype, "callMember", (original) =>
        function (this: NodeControlPlane, ...args) {
          count(this);
          return original.apply(this, args);
        }),
    );
    world.invariants.push({
      name: "messages of the leader",
      onSend: ({ status }) => void (status.role === "leader" && this.#raftMessages++),
    });
  }

  /** The cost since the last call, divided by `divisor`. */
  take(divisor = 1): LeaderCost {
    const cost = { requests: this.#requests / divisor, raftMessages: this.#raftMessages / divisor };
    this.#requests = this.#raftMessages = 0;
    return cost;
  }
}
