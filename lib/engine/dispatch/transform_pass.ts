import { DELIVERY_LIMITS, type Millis } from "../../base/mod.ts";
import type { CallOutcome, Deferral } from "./core/mod.ts";
import { type RecordList, type StepRecord } from "../../model/record/mod.ts";
import { type PassOptions, runPass } from "../../transforms/mod.ts";
import type { SentCounts } from "../routing/batch_router.ts";
import type { PipelineRoutes } from "../routing/pipeline_routes.ts";
import { failureOf } from "../services/stage_call.ts";
import type { StepService } from "../services/step_service.ts";
import { findStep, runsInPass } from "../catalog/mod.ts";

type Member = { readonly id: string; readonly step: StepService };

/** The passes of built-in transforms, by their first stage. */
export function passesOf(
  routes: PipelineRoutes,
  stepOf: (stageId: string) => StepService | undefined,
  sentCounts: SentCounts,
): ReadonlyMap<string, TransformPass> {
  const passes = new Map<string, TransformPass>();
  const feedsServer = routes.stages.some(({ stageType, builtin }) =>
    stageType === "sink" && !findStep("sink", builtin)?.files?.isLocal
  );
  for (const stage of routes.stages) {
    const stages = routes.passOf(stage.id);
    if (!runsInPass(stage) || stages[0] !== stage) continue;
    const members = stages.flatMap(({ id }) => {
      const step = stepOf(id);
      return step === undefined ? [] : { id, step };
    });
    passes.set(stage.id, new TransformPass(members, sentCounts, feedsServer));
  }
  return passes;
}

/** Consecutive built-in transforms as one stage of the core. */
export class TransformPass {
  constructor(
    private readonly members: readonly Member[],
    private readonly sentCounts: SentCounts,
    /** Whether a sink of the pipeline writes to a server. */
    private readonly feedsServer: boolean,
  ) {}

  /** A step that has failed gets one call at a time, after its backoff. */
  call(
    records: RecordList,
    now: Millis,
    options: PassOptions,
  ): Promise<CallOutcome<StepRecord>> | Deferral {
    for (const { step: { backoffUntil, hasFailed, openCalls } } of this.members) {
      if (backoffUntil > now) return { kind: "busy", until: backoffUntil };
      if (hasFailed && openCalls > 0) return { kind: "busy", until: Infinity };
    }
    return this.run(records, options);
  }

  /** Never fails. */
  async run(
    records: RecordList,
    options: PassOptions,
  ): Promise<CallOutcome<StepRecord>> {
    const { members, sentCounts } = this;
    const joins = members.map(({ id, step: { join } }) => ({ id, join }));
    // A bulk sink starts a call at the same time. Its server is idle until it has handled a few short answers.
    if (this.feedsServer && records.length > DELIVERY_LIMITS.batchRecords) {
      options.slices.startShort();
    }
    const outcome = await runPass(joins, records, options);
    if ("error" in outcome) {
      const { failedAt, error } = outcome;
      const { id: stageId = "" } = members[failedAt] ?? {};
      const failure = failureOf(error, stageId, options.signal);
      return { verdicts: [], failure: failedAt === 0 ? failure : { ...failure, stageId } };
    }
    const { results: verdicts, counts } = outcome;
    members.slice(1).forEach(({ id: to }, i) => {
      const [from, count] = [members[i]?.id ?? "", counts[i]?.outputs ?? 0];
      const sent = sentCounts.get(from) ?? new Map<string, number>();
      if (count > 0) sentCounts.set(from, sent.set(to, (sent.get(to) ?? 0) + count));
    });
    return { verdicts, counts };
  }
}
