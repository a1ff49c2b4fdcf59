import { Operator } from "../operator.ts";
import { Stops } from "../orderly/stops.ts";
import type { Random } from "../random.ts";
import type { World } from "../world.ts";
import type { Fault } from "./fault.ts";
import type { FaultKind } from "./kinds.ts";
import { diskFailure, hungDisk, lostDisk, slowDisk, wallClockJump } from "./machine_faults.ts";
import { addNode, removeNode, transferLeadership } from "./member_faults.ts";
import {
  isolatedLeader,
  isolatedOwner,
  oneWayPartition,
  partition,
  unreliableNetwork,
} from "./network_faults.ts";
import { crash, crashAll, crashBetweenEffects, pause, restart } from "./process_faults.ts";

const FAULTS: Readonly<Record<FaultKind, { readonly inject: Fault; readonly weight: number }>> = {
  crash: { inject: crash, weight: 3 },
  crash_between_effects: { inject: crashBetweenEffects, weight: 3 },
  crash_all: { inject: crashAll, weight: 0.5 },
  restart: { inject: restart, weight: 1 },
  partition: { inject: partition, weight: 2 },
  one_way_partition: { inject: oneWayPartition, weight: 2 },
  isolated_leader: { inject: isolatedLeader, weight: 2 },
  isolated_owner: { inject: isolatedOwner, weight: 2 },
  unreliable_network: { inject: unreliableNetwork, weight: 1 },
  slow_disk: { inject: slowDisk, weight: 1.5 },
  hung_disk: { inject: hungDisk, weight: 0.7 },
  disk_failure: { inject: diskFailure, weight: 0.7 },
  pause: { inject: pause, weight: 2.5 },
  wall_clock_jump: { inject: wallClockJump, weight: 0.7 },
  lost_disk: { inject: lostDisk, weight: 0.4 },
  add_node: { inject: addNode, weight: 2 },
  remove_node: { inject: removeNode, weight: 1.5 },
  transfer_leadership: { inject: transferLeadership, weight: 1 },
};

/** Injects random faults until it is stopped. */
export class FaultInjector {
  readonly operator: Operator;
  readonly #world: World;
  readonly #random: Random;
  readonly #kinds: readonly FaultKind[];
  readonly #stops: Stops;
  #isStopped = false;

  constructor(world: World) {
    this.#world = world;
    this.operator = new Operator(world);
    this.#stops = new Stops(world);
    this.#random = world.random("faults");
    this.#kinds = [...world.settings.faults];
  }

  start(): void {
    if (this.#world.settings.isOrderly) this.#stops.start();
    this.#schedule();
  }

  #schedule(): void {
    const { time, settings } = this.#world;
    time.after(this.#random.exponential(settings.faultInterval), () => {
      if (this.#isStopped) return;
      this.#injectFault();
      this.#schedule();
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#stops.stop();
  }

  #injectFault(): void {
    const isFormed = this.#world.coverage.of("elections won") > 0;
    // Fewer faults at first, so that a cluster can be formed.
    if (!isFormed && this.#random.chance(0.7)) return;
    const kind = this.#pickKind();
    if (!FAULTS[kind].inject(this.#world, this.#random, this.operator)) return;
    this.#world.coverage.count("faults");
    this.#world.coverage.count(`fault ${kind}`);
  }

  #pickKind(): FaultKind {
    const total = this.#kinds.reduce((sum, kind) => sum + FAULTS[kind].weight, 0);
    let remaining = this.#random.next() * total;
    const kind = this.#kinds.find((kind) => (remaining -= FAULTS[kind].weight) < 0);
    return kind ?? this.#kinds[0]!;
  }
}
