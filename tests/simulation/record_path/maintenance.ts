import type { Operator } from "../operator.ts";
import type { World } from "../world.ts";
import { ClusterClient } from "./cluster_client.ts";
import type { Scenario } from "./scenario.ts";

const MAX_MEMBERS = 4;

/** Runs commands that must not change what is delivered: taps, and planned moves of partitions. */
export class Maintenance extends ClusterClient {
  constructor(world: World, readonly scenario: Scenario, readonly operator: Operator) {
    super(world, 0, "maintenance");
  }

  protected override get meanPause(): number {
    return 800;
  }

  protected async runOnce(): Promise<void> {
    const feature = this.random.pick(["taps", "releases", "members"] as const);
    const { features } = this.scenario;
    // A removal ends the protection for a while, so the destroyer chooses its time.
    if (!features.has(feature) || (feature === "members" && features.has("lost nodes"))) return;
    if (feature === "taps") await this.#tap();
    else if (feature === "members") await this.#changeMembers();
    else await this.call(({ cluster }, signal) => cluster.offsets.releaseAll({ signal }));
  }

  async #tap(): Promise<void> {
    const pipelineId = this.random.pick(this.scenario.pipelineIds);
    const filter = { pipelineId, stageId: "", recordsPerSecond: 50 };
    await this.call(async ({ cluster }, signal) => {
      for await (const _ of cluster.tapPipeline(filter, signal)) {
        this.world.coverage.count("tap events");
      }
    });
  }

  async #changeMembers(): Promise<void> {
    const { members } = this.world.ledger;
    if (members.filter(({ worker }) => !worker).length < MAX_MEMBERS && this.random.chance(0.5)) {
      return await this.operator.add();
    }
    // The node of a pipeline has to stay.
    const first = this.scenario.features.has("fixed nodes") ? this.scenario.settings.nodes + 1 : 1;
    const removable = members.filter(({ id }) => id >= first);
    if (removable.length > 0) await this.operator.remove(this.random.pick(removable).id, false);
  }
}
