/** How commands change the stored losses and alerts. */
import type { Outcome } from "../command.ts";
import type { ReadonlyPipelineTable } from "../pipelines/pipeline_table.ts";
import type { DismissLosses, KeepLosses, UpdateAlerts } from "./commands.ts";
import { type Alert, type PipelineLosses, withLosses } from "./stored_problems.ts";

type LossTables = {
  readonly losses: Map<string, PipelineLosses>;
  readonly pipelines: ReadonlyPipelineTable;
};

export function keepLosses(
  { losses, pipelines }: LossTables,
  { pipelineId, problems }: KeepLosses,
): Outcome<KeepLosses> {
  const before = losses.get(pipelineId)?.kept ?? [];
  const kept = withLosses(before, problems);
  const changed = kept !== before && pipelines.get(pipelineId) !== undefined;
  if (changed) losses.set(pipelineId, { pipelineId, kept });
  return { ok: true, result: { changed } };
}

export function dismissLosses(
  { losses }: LossTables,
  { pipelineId }: DismissLosses,
): Outcome<DismissLosses> {
  const before = losses.get(pipelineId)?.kept ?? [];
  const changed = before.some((it) => !it.isDismissed);
  const kept = before.map(({ problem }) => ({ problem, isDismissed: true }));
  if (changed) losses.set(pipelineId, { pipelineId, kept });
  return { ok: true, result: { changed } };
}

export function updateAlerts(
  table: Map<string, Alert>,
  { alerts, endedIds }: Omit<UpdateAlerts, "type">,
): Outcome<UpdateAlerts> {
  for (const alert of alerts) table.set(alert.id, alert);
  for (const id of endedIds) table.delete(id);
  return { ok: true, result: { changed: true } };
}
