import { type Command, getStagePauses } from "../../../lib/cluster/state/mod.ts";
import type { Machine, NodeProcess } from "../machine.ts";
import type { World } from "../world.ts";
import { ClusterClient } from "./cluster_client.ts";
import { GENERATE, type Graph } from "./graph.ts";
import { specOf } from "./graph_spec.ts";
import type { History, PipelineHistory } from "./oracle/history.ts";
import { RandomGraphs } from "./random_graph.ts";
import type { Scenario } from "./scenario.ts";

/** Creates, changes, pauses, disables and deletes pipelines. */
export class PipelineOperator extends ClusterClient {
  /** `restore`: creates, enables and resumes all pipelines. */
  mode: "restore" | "disturb" | "wait" = "restore";
  readonly #graphs: RandomGraphs;

  constructor(world: World, readonly scenario: Scenario, readonly history: History) {
    super(world, 0, "pipeline operator");
    this.#graphs = new RandomGraphs(scenario, this.random);
  }

  protected override get meanPause(): number {
    return this.mode === "disturb" ? 600 : 150;
  }

  protected async runOnce(): Promise<void> {
    const process = this.pickProcess();
    if (process === undefined) return;
    await this.#leaveLostNode(process);
    if (this.mode === "wait") return;
    const pipeline = this.random.pick(this.history.pipelines);
    const restores = this.mode === "restore" || this.random.chance(0.4);
    if (restores && !await this.#deleteOffsets(process, pipeline)) return;
    const command = (restores ? this.#restoration(pipeline) : undefined) ??
      (this.mode === "disturb" ? this.#disturbance(pipeline) : undefined);
    if (command === undefined) return;
    const { type } = await this.write(process, command);
    if (type === "done") this.world.coverage.count(`command ${command.type}`);
  }

  /** The offsets of a deleted pipeline remain while an absent node may have records of them. */
  waitsFor(absent: Machine | undefined): boolean {
    const { offsets } = this.world.ledger.reference;
    return absent !== undefined && this.history.pipelines.some(({ id, current }) => {
      const { owner, earlier } = offsets.ownership(`${id}/${GENERATE}`, 0);
      return current.graph === undefined && [owner, ...earlier].includes(absent.nodeId);
    });
  }

  /** The node of a pipeline has no substitute. */
  async #leaveLostNode(process: NodeProcess): Promise<void> {
    const { world, scenario, history: { pipelines: [pipeline] } } = this;
    const { id, current: { graph } } = pipeline!;
    if (!scenario.features.has("lost nodes") || graph === undefined) return;
    if (world.machineOf(graph.nodeId)?.isOff !== true) return;
    const expectedVersion = BigInt(world.ledger.reference.pipelines.get(id)!.version);
    const { nodeId } = this.random.pick(world.activeVoters);
    const spec = this.#specOf(id, { ...graph, nodeId: this.random.pick([0, nodeId]) });
    await this.write(process, { type: "update_pipeline", spec, expectedVersion });
    world.coverage.count("pipelines moved from a lost node");
  }

  /** As `delete pipeline` does for built-in sources. False if it has to be repeated. */
  async #deleteOffsets(process: NodeProcess, pipeline: PipelineHistory): Promise<boolean> {
    const { id, current, versions } = pipeline;
    if (current.graph !== undefined || !versions.at(-2)?.graph?.sources.includes(GENERATE)) {
      return true;
    }
    const { cluster } = process.records!;
    const { type } = await process.call(async (plane) => {
      // An earlier attempt to create it may have succeeded.
      const exists = await plane.read(({ pipelines }) => pipelines.get(id) !== undefined, {
        consistency: "linearizable",
      });
      if (!exists) await cluster.offsets.deleteOffsets(`${id}/${GENERATE}`, undefined, {});
    });
    return type === "answered";
  }

  #restoration({ id: pipelineId, current, versions }: PipelineHistory): Command | undefined {
    if (current.graph === undefined) {
      const last = versions.findLast(({ graph }) => graph !== undefined)?.graph;
      const graph = last ?? this.#graphs.draw(pipelineId === this.scenario.pipelineIds[0]);
      const generated = `${GENERATE}/${this.history.graphs.size}`;
      return { type: "create_pipeline", spec: this.#specOf(pipelineId, { ...graph, generated }) };
    }
    if (!current.isEnabled) return { type: "set_pipeline_enabled", pipelineId, enabled: true };
    const pauses = getStagePauses(this.world.ledger.reference.pipelines.get(pipelineId)!);
    return pauses.size > 0 ? { type: "resume_pipeline", pipelineId, stageId: "" } : undefined;
  }

  #disturbance({ id: pipelineId, current: { graph } }: PipelineHistory): Command | undefined {
    const { random, scenario: { features }, world } = this;
    if (graph === undefined) return undefined;
    const expectedVersion = BigInt(world.ledger.reference.pipelines.get(pipelineId)!.version);
    if (features.has("deletions") && random.chance(0.12)) {
      return random.chance(0.7)
        ? { type: "delete_pipeline", pipelineId, force: true, expectedVersion }
        : { type: "set_pipeline_enabled", pipelineId, enabled: false };
    }
    if (features.has("pauses") && random.chance(0.25)) {
      const stageId = random.chance(0.3) ? "" : random.pick(graph.stages).id;
      return { type: "pause_pipeline", pipelineId, stageId, reason: "" };
    }
    if (!features.has("changes")) return undefined;
    const isMoved = features.has("fixed nodes") && pipelineId === this.scenario.pipelineIds[0] &&
      random.chance(features.has("lost nodes") ? 0.3 : 0.1);
    const changed = isMoved
      ? { ...graph, nodeId: random.integer(0, world.settings.nodes + 1) }
      : this.#graphs.change(graph);
    return { type: "update_pipeline", spec: this.#specOf(pipelineId, changed), expectedVersion };
  }

  #specOf(pipelineId: string, graph: Graph) {
    const description = `version ${this.history.graphs.size}`;
    this.history.graphs.set(description, graph);
    const edges = graph.edges.map(({ from, to, when }) => `${from}>${to} ${when}`).join(", ");
    const unordered = graph.stages.filter(({ isOrdered }) => !isOrdered).map(({ id }) => id);
    const options = JSON.stringify({ ...graph, stages: undefined, edges: undefined, unordered });
    this.world.trace.note(`${pipelineId} ${description}: ${edges} ${options}`);
    return specOf(pipelineId, graph, description);
  }
}
