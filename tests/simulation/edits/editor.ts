import { crc32 } from "node:zlib";
import { keepStageIds } from "../../../lib/model/manifest/mod.ts";
import type { PipelineSpec } from "../../../lib/model/pipeline/mod.ts";
import type { Command } from "../../../lib/cluster/state/mod.ts";
import { ClusterClient } from "../record_path/cluster_client.ts";
import { recordKey } from "../record_path/item.ts";
import type { DeadLetter } from "../record_path/wire.ts";
import type { World } from "../world.ts";
import { compile, drawLayout, edit, type Layout, PIPELINE_ID, type Stages } from "./layout.ts";
import { EDIT_CHECKS, type EditOracle } from "./oracle.ts";
import type { TrailServices } from "./services.ts";

/** Applies edited manifests, pauses stages, takes services down, and replays dead letters. */
export class Editor extends ClusterClient {
  /** Otherwise it creates the pipeline, and resumes it. */
  isEditing = false;
  /** Clients of 0.3.0 name stages by their positions. */
  readonly #keepsIds = this.random.chance(0.7);

  constructor(
    world: World,
    readonly oracle: EditOracle,
    readonly services: TrailServices,
    readonly extend?: (stages: Stages) => Stages,
  ) {
    super(world, 0, "editor");
  }

  protected override get meanPause(): number {
    return 350;
  }

  protected async runOnce(): Promise<void> {
    const { random, services, oracle: { current } } = this;
    const process = this.pickProcess();
    if (process === undefined) return;
    if (this.isEditing && current !== undefined && random.chance(0.3)) {
      const host = random.pick([...current.steps, ...current.sinks, ...services.down])
        .toLowerCase();
      if (!services.down.delete(host)) services.down.add(host);
    } else if (this.isEditing && random.chance(0.2)) {
      const letters = await this.listDeadLetters(PIPELINE_ID) ?? [];
      for (const letter of letters) if (random.chance(0.3)) await this.replay(letter);
    } else {
      const command = this.#nextCommand();
      const result = command && await this.write(process, command);
      if (result?.type === "done") this.world.coverage.count(`command ${command?.type}`);
    }
  }

  /** Returns whether the pipeline was full. */
  async replay({ id, stageId, item, payload }: DeadLetter): Promise<boolean> {
    const filter = { pipelineId: PIPELINE_ID, stageId };
    this.oracle.replayed.add(recordKey(item));
    const result = await this.call(({ cluster }, signal) =>
      cluster.deadLetters.replayDeadLetters(filter, [{ id, checksum: crc32(payload) }], { signal })
    );
    const isRefused = result.type === "failed" && result.error.code === "failed_precondition";
    const outcome = result.type === "failed" ? result.error.message : result.type;
    this.world.trace.note(`replay of ${recordKey(item)} at ${stageId}: ${outcome}`);
    this.world.coverage.count(isRefused ? "replays refused" : `replays ${result.type}`);
    return result.type === "failed" && result.error.code === "resource_exhausted";
  }

  #nextCommand(): Command | undefined {
    const { random, oracle: { current } } = this;
    const pipelineId = PIPELINE_ID;
    const stored = this.world.ledger.reference.pipelines.get(pipelineId);
    if (stored === undefined || current === undefined) {
      return { type: "create_pipeline", spec: this.#specOf(drawLayout(random), undefined) };
    }
    if (stored.pauses.size > 0 && (!this.isEditing || random.chance(0.3))) {
      return { type: "resume_pipeline", pipelineId, stageId: "" };
    }
    if (!this.isEditing) return undefined;
    if (random.chance(0.15)) {
      const { id: stageId } = random.pick(stored.spec.stages.slice(1));
      return { type: "pause_pipeline", pipelineId, stageId, reason: "" };
    }
    const layout = edit(current, random);
    const spec = this.#specOf(layout, stored.spec);
    if (this.#keepsIds && !this.extend) this.#checkIds([current, stored.spec], [layout, spec]);
    return { type: "update_pipeline", spec, expectedVersion: BigInt(stored.version) };
  }

  #specOf(layout: Layout, stored: PipelineSpec | undefined): PipelineSpec {
    const description = `version ${this.oracle.layouts.size}`;
    this.oracle.layouts.set(description, layout);
    const spec = keepStageIds(
      compile(layout, description, this.extend),
      this.#keepsIds ? stored : undefined,
    );
    const ids = spec.stages.slice(1).map(({ id }) => id);
    this.world.trace.note(`${description}: ${layout.steps.join("")} to ${layout.sinks} as ${ids}`);
    return spec;
  }

  #checkIds(...versions: readonly (readonly [Layout, PipelineSpec])[]): void {
    const [before, after] = versions.map(([{ steps, sinks }, { stages }]) => {
      const names = [...steps, ...sinks];
      return Map.groupBy(stages.slice(1).map(({ id }) => id), (_, i) => names[i]);
    });
    for (const [name, ids] of before!) {
      const [fewer, more] = [ids, after!.get(name) ?? []].sort((a, b) => a.length - b.length);
      if (fewer!.every((id) => more!.includes(id))) continue;
      this.world.fail(EDIT_CHECKS.identity, `${name} was ${ids}, and is ${after!.get(name)}`);
    }
  }
}
