import type { Millis } from "../../../../lib/base/mod.ts";
import { type Pipeline, publicSourceOf } from "../../../../lib/cluster/state/mod.ts";
import type { PipelineReport } from "../../../../lib/engine/mod.ts";
import type { World } from "../../world.ts";
import { ClusterClient } from "../cluster_client.ts";
import { DEAD_LETTER_SINK, GENERATE } from "../graph.ts";
import type { Surroundings } from "../surroundings.ts";
import { CHECKS } from "./audit.ts";
import type { PipelineHistory } from "./history.ts";

/** Longer than all backoffs, timeouts and grace periods of a scenario. */
export const PATIENCE_MS: Millis = 5_000;

export function isDeadLetterLimit(reason: string): boolean {
  return reason.includes("dead letters") && !/^paused|cannot send dead letters/.test(reason);
}

/** Unless the whole stage is paused, `reason` must name a partition that is. */
function isPaused(
  { pauses, partitionPauses = [] }: Pipeline,
  stageId: string,
  reason: string,
): boolean {
  if (pauses.has("") || pauses.has(stageId)) return true;
  return partitionPauses.filter((it) => it.stageId === stageId).some((it) =>
    reason.includes(`(for partition ${it.partition} of ${publicSourceOf(it.sourceId)}`)
  );
}

/** Reads what `describe` shows. While the cluster itself is healthy, it must be the truth. */
export class StatusWatcher extends ClusterClient {
  /** Since when a statement has been true in every report. */
  readonly #since = new Map<string, ReadonlyMap<string, Millis>>();

  constructor(world: World, readonly surroundings: Surroundings) {
    super(world, 0, "status watcher");
  }

  protected override get meanPause(): number {
    return 400;
  }

  /** Undefined if the call fails. */
  async describe(pipelineId: string): Promise<PipelineReport | undefined> {
    const result = await this.call(({ cluster }) => cluster.progress.report(pipelineId));
    return result.type === "answered" ? result.value : undefined;
  }

  /** Compares the commands that count the same things, for a pipeline in which nothing waits. */
  async findContradiction(
    pipelineId: string,
    { stages, ledger }: PipelineReport,
    listedCount: number,
  ): Promise<string | undefined> {
    const result = await this.call(({ cluster }) =>
      Promise.all([cluster.progress.summaries(), cluster.deadLetters.deadLetterReasons(pipelineId)])
    );
    if (result.type !== "answered") return "the summaries cannot be read";
    const [{ summaries }, { reasons }] = result.value;
    const summary = summaries.get(pipelineId);
    const counts = [
      stages.values().reduce((sum, { dead }) => sum + dead, 0),
      reasons.reduce((sum, { count }) => sum + count, 0),
      summary?.dead ?? 0,
    ];
    if (counts.some((count) => count !== listedCount)) {
      return `${listedCount} dead letters are listed, but counted as ${counts}`;
    }
    const accepted = summary?.ledger.accepted ?? 0;
    return accepted === ledger.accepted ? undefined : `the summary has ${accepted} records`;
  }

  protected async runOnce(): Promise<void> {
    for (const pipeline of this.surroundings.history.pipelines) {
      const report = await this.describe(pipeline.id);
      const isComparable = report !== undefined && this.#isClusterHealthy() &&
        pipeline.current.graph !== undefined;
      const suspicions = isComparable ? this.#findSuspicions(pipeline, report) : [];
      const before = this.#since.get(pipeline.id);
      const { now } = this.world;
      this.#since.set(
        pipeline.id,
        new Map(suspicions.map(([, it]) => [it, before?.get(it) ?? now])),
      );
      for (const [check, problem] of suspicions) {
        if (now - (before?.get(problem) ?? now) < PATIENCE_MS) continue;
        this.world.fail(check, `${pipeline.id}: ${problem}`);
      }
    }
  }

  /** What is wrong if it lasts. */
  #findSuspicions(pipeline: PipelineHistory, { stages, ledger }: PipelineReport): [
    check: string,
    problem: string,
  ][] {
    const found: [check: string, problem: string][] = [];
    const blocked = [...stages].filter(([, { blockedBy }]) => blockedBy !== undefined);
    const waiting = Math.max(ledger.waiting, ledger.replays.waiting);
    if (waiting > 0 && blocked.length === 0 && ledger.held.length === 0) {
      // While calls fail, the last error is the reason.
      const errorTimes = stages.values().map(({ lastErrorAt = 0 }) => lastErrorAt.toFixed(0))
        .toArray();
      const last = `last errors at ${errorTimes}, last answer at ${pipeline.activeAt.toFixed(0)}`;
      found.push([CHECKS.reason, `${waiting} of ${ledger.accepted} records wait; ${last}`]);
    }
    if (waiting > 0 && blocked.length > 0) this.world.coverage.count("reasons shown");
    // Built-in sources have no copies.
    const isWrong = ledger.held.some(({ sourceId, nodeId }) =>
      !sourceId.endsWith(GENERATE) || !this.world.machineOf(nodeId)!.isOff
    );
    if (isWrong) found.push([CHECKS.status, "partitions are held without a cause"]);
    for (const [stageId, { blockedBy = "" }] of blocked) {
      if (this.#isTrue(pipeline, stageId, blockedBy, waiting)) continue;
      found.push([CHECKS.pastReason, `${stageId} is shown as blocked: ${blockedBy}`]);
    }
    return found;
  }

  #isTrue(pipeline: PipelineHistory, stageId: string, reason: string, waiting: number): boolean {
    const { services, history, disks } = this.surroundings;
    const { id } = pipeline;
    const stored = this.world.ledger.reference.pipelines.get(id);
    if (reason.startsWith("paused")) {
      return stored !== undefined && isPaused(stored, stageId, reason);
    }
    if (reason.includes("the same source")) return history.pipelines.length > 1;
    if (reason.includes("nearly full")) return disks.isFull;
    if (/cannot be (read|written)/.test(reason)) return disks.isFailing;
    if (reason.includes("majority")) return false;
    const serviceId = reason.includes("cannot send dead letters") ? DEAD_LETTER_SINK : stageId;
    if (services.wasOut(id, serviceId, 0)) return true;
    if (waiting === 0) return false;
    // Records that break calls look like an outage.
    if (reason.includes("INTERNAL")) return services.scenario.features.has("broken calls");
    return isDeadLetterLimit(reason) &&
      services.scenario.limits.storedDeadLetterBytes! < 1e6;
  }

  #isClusterHealthy(): boolean {
    const { activeMachines, network, leader, now, settings, isHealed } = this.world;
    return leader !== undefined && !network.isolation.hasCuts &&
      (isHealed || network.conditions === settings.network) &&
      activeMachines.every(({ process, diskConditions: { hangsUntil = 0, delay } }) =>
        process?.isServing && process.records !== undefined && process.resumedAt < now - 1_000 &&
        hangsUntil < now && delay < 20
      );
  }
}
