import type { Millis } from "../../../lib/base/mod.ts";
import { pauseProcess } from "../faults/process_faults.ts";
import type { Random } from "../random.ts";
import type { World } from "../world.ts";
import { DEAD_LETTER_SINK, isService } from "./graph.ts";
import { History } from "./oracle/history.ts";
import { TwoDisks } from "./oracle/two_disks.ts";
import { RecordDisks } from "./record_disks.ts";
import type { Scenario } from "./scenario.ts";
import { type OutageKind, Services } from "./services.ts";

/** Time between two scheduled delays, in which records flow. */
const FLOW_MS: Millis = 500;

/** The disks and services around the nodes, and their faults. */
export class Surroundings {
  readonly services: Services;
  readonly disks: RecordDisks;
  readonly twoDisks: TwoDisks;
  readonly #random: Random;

  constructor(
    readonly world: World,
    readonly scenario: Scenario,
    readonly history = new History(world, scenario.pipelineIds),
  ) {
    this.#random = world.random("surroundings");
    this.services = new Services(world, scenario, this.history);
    this.disks = new RecordDisks(world, scenario);
    this.twoDisks = new TwoDisks(this.history);
    this.history.onAcked = () => this.twoDisks.check();
    world.invariants.push(this.history, this.twoDisks);
    world.recordEnvironment = {
      buffer: scenario.buffer,
      limits: scenario.limits,
      openStore: async (process) =>
        this.twoDisks.watch(process.machine, await this.disks.open(process)),
      connect: (process) => this.services.connect(process),
    };
  }

  /** Injects faults until the world is healed. */
  startFaults(): void {
    const { world, scenario: { features } } = this;
    const kinds = (["outages", "hangs", "disk faults"] as const).filter((it) => features.has(it));
    if (kinds.length === 0) return;
    world.time.after(this.#random.exponential(900), () => {
      if (world.isHealed) return;
      const kind = this.#random.pick(kinds);
      if (kind === "disk faults") this.disks.injectFault();
      else if (kind === "hangs") this.#startOutage("hangs");
      else this.#startOutage(this.#random.chance(0.8) ? "is unreachable" : "denies access");
      this.startFaults();
    });
  }

  /** Schedules a pause of a node and an outage of a service for each delay. Returns the time until all have ended. */
  scheduleDelays(delays: readonly Millis[]): Millis {
    const { world } = this;
    const random = this.#random;
    const schedule = (start: (span: Millis) => void): Millis => {
      let at = FLOW_MS;
      for (const span of random.shuffle(delays)) {
        world.time.after(at, () => start(span));
        at += span + FLOW_MS;
      }
      return at;
    };
    schedule((span) => this.#startOutage(random.pick(["is unreachable", "hangs"]), span));
    return schedule((span) => {
      if (pauseProcess(world, random, random.pick(world.processes), span)) {
        world.coverage.count("delays");
      }
    });
  }

  #startOutage(kind: OutageKind, delay?: Millis): void {
    const random = this.#random;
    const { id, current: { graph } } = random.pick(this.history.pipelines);
    if (graph === undefined) return;
    const stageIds = graph.stages.map(({ id }) => id).filter(isService);
    if (graph.deadLetterSink !== "none") stageIds.push(DEAD_LETTER_SINK);
    const span = delay ?? random.exponential(random.pick([300, 1_000, 4_000]));
    this.services.startOutage(id, random.pick(stageIds), kind, span);
  }
}
