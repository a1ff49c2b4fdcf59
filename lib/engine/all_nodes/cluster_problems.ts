import { type Clock, groupProblems, type Millis, nodeId, type Problem } from "../../base/mod.ts";
import type { ClusterStatus, ControlPlane } from "../../cluster/node/api.ts";
import { alertIdOf, type Pipeline } from "../../cluster/state/mod.ts";
import { findJobProblems } from "../../scheduler/core/mod.ts";
import { findMissingVoter, findNodeProblems, withoutMajority } from "../problems/node_problems.ts";
import { findPipelineProblems } from "../problems/pipeline_problems.ts";
import { type ClusterProgress, findHealthyNodes, type SummaryReport } from "./cluster_progress.ts";
import type { NodeUsage } from "./messages.ts";
import { findSourceOwner } from "../problems/source_owner.ts";
import { lagOf } from "./pipeline_summary.ts";

export type ClusterProblemsOptions = {
  readonly plane: ControlPlane;
  readonly clock: Clock;
  readonly quietMs: Millis;
};

/** The problems, and the answers from which they follow. */
export type ProblemSurvey = {
  readonly status: ClusterStatus;
  readonly usage: readonly NodeUsage[];
  /** Grouped by code, the worst first. */
  readonly problems: readonly Problem[];
};

/** The one list of problems. It is collected from all nodes for each request. */
export class ClusterProblems {
  constructor(
    private readonly progress: ClusterProgress,
    private readonly options: ClusterProblemsOptions,
  ) {}

  async survey(): Promise<ProblemSurvey> {
    const { plane } = this.options;
    const status = await plane.status();
    const nodeIds = findHealthyNodes(status);
    const [usage, report] = await Promise.all([
      this.progress.usage(nodeIds),
      this.progress.summaries({ omitsIdle: true }, nodeIds),
    ]);
    const answers = usage.filter((it) => !report.unreachable.includes(it.nodeId));
    const problems = findNodeProblems(status, answers)
      .concat(findMissingVoter(status, plane.localState.removedNodes.removalCount)).map((it) =>
        this.#withFirstStart(it)
      );
    const pipelines = [...plane.localState.pipelines.values()];
    const ofPipelines = pipelines.flatMap((pipeline) => this.ofPipeline(pipeline, report));
    const all = groupProblems([...problems, ...ofPipelines, ...this.#ofJobs()]).flat();
    return {
      status,
      usage,
      problems: status.leaderId === undefined ? all.map(withoutMajority) : all,
    };
  }

  /** The worst first. */
  ofPipeline(pipeline: Pipeline, report: SummaryReport): Problem[] {
    const { plane: { localState: state }, clock, quietMs } = this.options;
    const { id, nodeId: pinned } = pipeline.spec;
    const summary = report.summaries.get(id);
    const missing = report.missing.get(id);
    const facts = {
      pipeline,
      notices: state.notices.get(id),
      losses: state.losses.get(id)?.kept ?? [],
      reported: summary?.problems ?? [],
      lastRecordAt: state.lastRecordTimes.get(id),
      waitingCount: summary?.ledger.waiting ?? 0,
      lagMs: lagOf(summary),
      findNode: () => summary?.slowestNode ?? findSourceOwner(state, pipeline),
      onOneDisk: summary?.onOneDisk ?? 0,
      heldBy: missing?.heldBy ?? [],
      awaitedNode: missing?.awaitedNode,
      isNodeRemoved: pinned > 0 && state.removedNodes.has(nodeId(pinned)),
      lostWith: missing?.lostWith ?? [],
    };
    const problems = findPipelineProblems(facts, clock.wall(), quietMs).map((it) =>
      this.#withFirstStart(it)
    );
    return problems.length < 2 ? problems : groupProblems(problems).flat();
  }

  #ofJobs(): Problem[] {
    const { plane: { localState: { jobs } }, clock } = this.options;
    const problems = jobs.toArray().flatMap((job) => findJobProblems(job, jobs, clock.wall()));
    return problems.map((it) => this.#withFirstStart(it));
  }

  /** A node forgets the start of a problem with a restart or a move, but an open alert has it. */
  #withFirstStart(problem: Problem): Problem {
    // The time of a loss is stored, and identifies it.
    if (problem.effect === "loss") return problem;
    const { alerts } = this.options.plane.localState;
    const { since = Infinity } = alerts.get(alertIdOf(problem))?.problem ?? {};
    return since < (problem.since ?? Infinity) ? { ...problem, since } : problem;
  }
}
