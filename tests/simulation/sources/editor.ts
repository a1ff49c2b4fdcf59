import type { Command } from "../../../lib/cluster/state/mod.ts";
import { ClusterClient } from "../record_path/cluster_client.ts";
import type { World } from "../world.ts";
import { type Options, PIPELINE_ID, specOf } from "./pipeline.ts";
import type { Plan } from "./plan.ts";
import type { Target } from "./target.ts";

/** Creates, edits, moves and disables the pipeline. */
export class Editor extends ClusterClient {
  /** Otherwise it only makes the pipeline run. */
  isEditing = false;
  #options: Options;

  constructor(world: World, readonly plan: Plan, readonly target: Target) {
    super(world, 0, "editor");
    this.#options = this.#drawOptions();
  }

  protected override get meanPause(): number {
    return this.isEditing ? 600 : 150;
  }

  protected async runOnce(): Promise<void> {
    const process = this.pickProcess();
    const command = process && this.#nextCommand();
    if (process === undefined || command === undefined) return;
    const { type } = await this.write(process, command);
    if (type === "done") this.world.coverage.count(`command ${command.type}`);
  }

  #nextCommand(): Command | undefined {
    const { random, world, plan } = this;
    const pipelineId = PIPELINE_ID;
    const stored = world.ledger.reference.pipelines.get(pipelineId);
    if (stored === undefined) return { type: "create_pipeline", spec: specOf(plan, this.#options) };
    if (!stored.spec.enabled) {
      if (this.isEditing && random.chance(0.5)) return undefined;
      return { type: "set_pipeline_enabled", pipelineId, enabled: true };
    }
    if (world.machineOf(stored.spec.nodeId)?.isOff) return this.#edit("node", stored.version);
    if (!this.isEditing) return undefined;
    if (plan.features.has("deletions") && random.chance(0.1)) {
      return { type: "set_pipeline_enabled", pipelineId, enabled: false };
    }
    if (plan.features.has("fixed nodes") && random.chance(0.2)) {
      return this.#edit("node", stored.version);
    }
    if (!plan.features.has("changes") || random.chance(0.6)) return undefined;
    const name = random.pick(["batch", "withinHours", "sinkVersion", "ordering"] as const);
    return this.#edit(name, stored.version);
  }

  #edit(name: keyof Options, version: number): Command {
    this.#options = { ...this.#options, [name]: this.#drawOptions()[name] };
    if (name === "withinHours") {
      this.target.mayRepeatParts = this.plan.hasHolds && this.plan.hasDedupe;
    }
    this.world.trace.note(`editor sets ${name} to ${this.#options[name]}`);
    const spec = specOf(this.plan, this.#options);
    return { type: "update_pipeline", spec, expectedVersion: BigInt(version) };
  }

  #drawOptions(): Options {
    const { random, world, plan: { input, features } } = this;
    const isFixed = input === "file" || (features.has("fixed nodes") && random.chance(0.5));
    return {
      node: isFixed ? random.pick(world.activeVoters).nodeId : 0,
      batch: random.integer(1, 20),
      withinHours: random.integer(1, 100),
      sinkVersion: random.integer(1, 100),
      ordering: random.pick(["partition", "none"] as const),
    };
  }
}
