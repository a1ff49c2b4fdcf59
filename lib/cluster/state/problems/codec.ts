/** The stored form of losses and alerts, and of the commands that change them. */
import type { Problem } from "../../../base/mod.ts";
import * as c from "../encoding/codec.ts";
import { NODE } from "../sources/codec.ts";
import type { ProblemCommand } from "./commands.ts";
import type { Alert, KeptLoss, PipelineLosses } from "./stored_problems.ts";

/** Only a job has problems with a subject, and it stores none. */
const PROBLEM = c.record<Omit<Problem, "subject">>({
  code: c.interned,
  effect: c.oneOf(["loss", "repeat", "changed", "stalled", "advice"]),
  pipelineId: c.nullable(c.string),
  stageId: c.nullable(c.string),
  nodeId: c.nullable(NODE),
  key: c.nullable(c.string),
  since: c.nullable(c.number),
  lastAt: c.nullable(c.number),
  text: c.string,
  detail: c.nullable(c.string),
  failureKind: c.nullable(c.string),
  remedy: c.string,
  isOfJob: c.tail(c.boolean),
});

export const STORED_ALERT: c.Codec<Alert> = c.record({
  id: c.string,
  problem: PROBLEM,
  isSent: c.boolean,
});

export const STORED_LOSSES: c.Codec<PipelineLosses> = c.inline({
  pipelineId: c.string,
  kept: c.list(c.record<KeptLoss>({ problem: PROBLEM, isDismissed: c.boolean })),
});

export const PROBLEM_COMMANDS: c.CommandCodecs<ProblemCommand> = c.byType<ProblemCommand>({
  keep_losses: { pipelineId: c.string, problems: c.list(PROBLEM) },
  dismiss_losses: { pipelineId: c.string },
  update_alerts: { alerts: c.list(STORED_ALERT), endedIds: c.strings },
});

export const LAST_RECORD: c.Codec<{ readonly pipelineId: string; readonly at: number }> = c.inline({
  pipelineId: c.string,
  at: c.number,
});
