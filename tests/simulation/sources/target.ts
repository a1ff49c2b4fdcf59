import { isDeepStrictEqual } from "node:util";
import type { Millis } from "../../../lib/base/mod.ts";
import type { Shape } from "../../../lib/model/record/mod.ts";
import type { StepContext } from "../../../lib/steps/step.ts";
import { Client } from "../clients/client.ts";
import type { NodeProcess } from "../machine.ts";
import type { Item } from "../record_path/item.ts";
import type { World } from "../world.ts";
import { SOURCE_CHECKS } from "./checks.ts";
import { isBad, shapeOf } from "./entry.ts";
import type { Plan } from "./plan.ts";

/** The system behind the sinks. It has outages while it runs as a client. */
export class Target extends Client {
  /** From now on it refuses no record. */
  isMended = false;
  /** The records of which it has refused a part. */
  readonly refused = new Set<number>();
  /** The records that an operator has tried to replay. */
  readonly replayed = new Set<number>();
  /** The parts of a held record are not known after an edit of the steps before their split. */
  mayRepeatParts = false;
  readonly #written = new Set<string>();
  readonly #downUntil = new Map<string, Millis>();
  #onWrite: (process: NodeProcess) => void = () => {};

  constructor(world: World, readonly plan: Plan) {
    super(world, 0, "target");
  }

  protected override get meanPause(): number {
    return 2_000;
  }

  protected runOnce(): Promise<void> {
    const { random, world, plan } = this;
    const stageId = plan.hasSplit && random.chance(0.4) ? "parts" : "whole";
    const until = world.now + random.exponential(random.pick([1_000, 4_000]));
    this.#downUntil.set(stageId, until);
    world.trace.note(`sink ${stageId} is down until ${until.toFixed(0)}`);
    return Promise.resolve();
  }

  /** Resolves with the process that writes next. Only one caller can wait. */
  nextWriter(): Promise<NodeProcess> {
    return new Promise((resolve) => this.#onWrite = resolve);
  }

  isDown(stageId: string): boolean {
    return !this.isStopped && this.world.now < (this.#downUntil.get(stageId) ?? 0);
  }

  /** Half of the replays succeed. */
  accepts({ n, part }: Item): boolean {
    if (this.isMended || !this.plan.features.has("refusals") || !isBad(n, part)) return true;
    if (this.replayed.has(n) && this.random.chance(0.5)) return true;
    this.refused.add(n);
    this.world.trace.note(`sink refuses ${n}.${part}`);
    return false;
  }

  add(
    items: readonly (Item & { readonly heldSince?: Millis })[],
    { pipelineId, stageId: sink, timers }: StepContext,
  ): void {
    const { processes, repeats } = this.world;
    for (const process of processes.filter(({ clock }) => clock === timers)) {
      this.#onWrite(process);
      for (const { n, part, heldSince } of items) {
        const copies = this.replayed.has(n) || (part > 0 && this.mayRepeatParts) ? Infinity : 1;
        repeats.onWritten(process, { sink, pipelineId, record: `${n}`, part, copies, heldSince });
      }
    }
    const names = items.map(({ n, part }) => `${n}.${part}`);
    this.world.trace.note(`sink writes ${names}`);
    for (const name of names) this.#written.add(name);
  }

  has(n: number, part: number): boolean {
    return this.#written.has(`${n}.${part}`);
  }

  checkShape(n: number, shape: Shape | undefined): void {
    const { world } = this;
    const original = shapeOf(n);
    if (isDeepStrictEqual(shape, original)) return;
    if (
      this.replayed.has(n) && shape?.table === undefined && typesOf(shape) === typesOf(original)
    ) {
      return world.coverage.count("shapes replayed");
    }
    world.fail(SOURCE_CHECKS.shape, `${n} arrives with ${JSON.stringify(shape)}`);
  }
}

function typesOf(shape: Shape | undefined): string {
  return JSON.stringify(
    shape,
    (name, it) => name === "table" || name === "literal" ? undefined : it,
  );
}
