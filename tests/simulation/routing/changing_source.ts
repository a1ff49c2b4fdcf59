import { pipelineOf } from "../../support/pipelines.ts";
import { LONG_LEASE, serviceSpec } from "../clients/service_spec.ts";
import type { World } from "../world.ts";
import type { RoutingOracle } from "./oracle.ts";
import { RoutingClient } from "./routing_client.ts";

const MAX_ENABLED = 3;

/** Changes what its records are routed by, and pushes one as soon as the change has returned. */
export class ChangingSource extends RoutingClient {
  readonly #name = `feed-${this.number}`;
  #sourceId = this.#name;
  /** The enabled pipelines. Each has a sink whose host is the pipeline's id. */
  readonly #pipelineIds = new Set<string>();
  #changeCount = 0;

  constructor(world: World, number: number, oracle: RoutingOracle) {
    super(world, number, "changing source", oracle);
  }

  protected async runOnce(): Promise<void> {
    if (this.#pipelineIds.size === MAX_ENABLED) await this.#disablePipeline();
    else if (this.#pipelineIds.size > 0 && this.random.chance(0.3)) await this.#register();
    else await this.#createPipeline();
    await this.push(this.#sourceId, new Set(this.#pipelineIds));
  }

  async #createPipeline(): Promise<void> {
    const id = `${this.#name}-${++this.#changeCount}`;
    const spec = pipelineOf(id, [[this.#name, "sink"]]);
    const endpoint = { host: id, port: 1, useTls: false };
    const stages = spec.stages.map((it) => it.stageType === "sink" ? { ...it, endpoint } : it);
    await this.commit({ type: "create_pipeline", spec: { ...spec, stages } });
    this.#pipelineIds.add(id);
    this.world.coverage.count("pushes after a new pipeline");
  }

  async #disablePipeline(): Promise<void> {
    const pipelineId = this.random.pick([...this.#pipelineIds]);
    await this.commit({ type: "set_pipeline_enabled", pipelineId, enabled: false });
    this.#pipelineIds.delete(pipelineId);
    this.world.coverage.count("pushes after a disabled pipeline");
  }

  /** Pipelines select the new id only by the name in its registration. */
  async #register(): Promise<void> {
    const serviceId = `${this.#name}-instance-${++this.#changeCount}`;
    const spec = serviceSpec(serviceId, serviceId, LONG_LEASE, 0);
    await this.commit({ type: "register", service: { ...spec, name: this.#name } });
    this.#sourceId = serviceId;
    this.world.coverage.count("pushes after a registration");
  }
}
