import {
  PIPELINE_DEFAULTS,
  type PipelineSpec,
  STAGE_DEFAULTS,
  type StageType,
} from "../../../lib/model/pipeline/mod.ts";
import type { PipelineCommand } from "../../../lib/cluster/state/mod.ts";
import type { NodeProcess } from "../machine.ts";
import type { World } from "../world.ts";
import { Client } from "./client.ts";

/** Services of the simulated pipelines and sidecars. */
export const SERVICES: readonly (readonly [name: string, type: StageType])[] = [
  ["orders", "source"],
  ["clean", "transform"],
  ["mask", "transform"],
  ["store", "sink"],
];

/** Creates, changes and deletes pipelines. */
export class PipelineClient extends Client {
  /** The last known versions, which can be outdated. */
  readonly #versions = new Map<string, number>();
  #count = 0;

  constructor(world: World, number: number) {
    super(world, number, "pipeline client");
  }

  protected override get meanPause(): number {
    return Math.max(150, super.meanPause);
  }

  protected async runOnce(): Promise<void> {
    const process = this.pickProcess();
    if (process === undefined) return;
    const command = this.#randomCommand();
    if (this.random.chance(0.1)) await this.#readVersion(process, idOf(command));
    const written = await this.write(process, command);
    if (written.type !== "done" || !("pipelineVersion" in written.result)) return;
    const { pipelineVersion } = written.result;
    this.#versions.set(idOf(command), pipelineVersion);
    if ("spec" in command) this.world.pipelines.onReported(command, pipelineVersion);
  }

  async #readVersion(process: NodeProcess, id: string): Promise<void> {
    const read = await this.linearizableRead(
      process,
      ({ pipelines }) => pipelines.get(id)?.version,
    );
    if (read?.value !== undefined) this.#versions.set(id, read.value);
  }

  #randomCommand(): PipelineCommand {
    const pipelineId = `p-${this.random.integer(0, 3)}`;
    const draw = this.random.next();
    const expectedVersion = BigInt(
      this.random.chance(0.3) ? this.#versions.get(pipelineId) ?? 0 : 0,
    );
    if (draw < 0.3) return { type: "create_pipeline", spec: this.#randomSpec(pipelineId) };
    if (draw < 0.6) {
      return { type: "update_pipeline", spec: this.#randomSpec(pipelineId), expectedVersion };
    }
    if (draw < 0.9) {
      return { type: "set_pipeline_enabled", pipelineId, enabled: this.random.chance(0.7) };
    }
    return { type: "delete_pipeline", pipelineId, force: true, expectedVersion };
  }

  #randomSpec(id: string): PipelineSpec {
    const chosen = SERVICES.filter(() => this.random.chance(0.7));
    return {
      id,
      name: id,
      description: `p${this.number}-${this.world.ledger.firstIndex}-${++this.#count}`,
      stages: chosen.map(([serviceName, stageType]) => ({
        id: `stage-${serviceName}`,
        name: serviceName,
        stageType,
        selector: { serviceName, groupId: "", labels: new Map(), loadBalance: "round_robin" },
        routingRules: [],
        parallelism: 0,
        config: new Map(),
        endpoint: undefined,
        ...STAGE_DEFAULTS,
      })),
      edges: [],
      enabled: this.random.chance(0.7),
      metadata: new Map(),
      deadLetter: undefined,
      ...PIPELINE_DEFAULTS,
    };
  }
}

function idOf(command: PipelineCommand): string {
  return "spec" in command ? command.spec.id : command.pipelineId;
}
