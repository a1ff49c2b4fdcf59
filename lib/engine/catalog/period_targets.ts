/** Keeps the run of a period from replacing the file or table of another one. Pure. */
import { ConveyorError } from "../../base/mod.ts";
import {
  formatPeriod,
  listEarlierPeriods,
  type Period,
  type Schedule,
} from "../../model/job/mod.ts";
import type { PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import type { JobValues } from "./job_values.ts";
import { replacedBy } from "./sinks.ts";
import { bindStep, listOpenOptions, valuesFrom } from "./step_values.ts";
import { findStep } from "./steps.ts";

export type PeriodRun = {
  readonly env: JobValues["env"];
  readonly schedule: Schedule;
  readonly period: Period;
  /** The periods that runs have written. After an edit, the schedule no longer gives them. */
  readonly written: readonly Period[];
};

const FULL_TIME = '${formatTime(period.start, "%Y-%m-%dT%H%M%S%z")}';

/** Throws ConveyorError if another period reads other rows, and has the same target. */
export function checkPeriodTargets(
  { id, stages }: PipelineSpec,
  { env, schedule, period, written }: PeriodRun,
): void {
  const { timeZone } = schedule;
  const bind = ({ stageType, builtin, config }: Stage, { start, end }: Period) => {
    const kind = findStep(stageType, builtin);
    return kind ? bindStep(kind, config, valuesFrom(env, { start, end, timeZone })).config : config;
  };
  const isSameIn = (other: Period, stage: Stage): boolean =>
    JSON.stringify([...bind(stage, other)]) === JSON.stringify([...bind(stage, period)]);
  const { source: sources = [], sink: sinks = [] } = Object.groupBy(
    stages.filter((it) => listOpenOptions(it).some(({ needs }) => needs === "period")),
    ({ stageType }) => stageType,
  );
  for (const sink of sinks.filter(replacedBy)) {
    const other = [...written, ...listEarlierPeriods(schedule, period)]
      .find((it) => isSameIn(it, sink) && !sources.every((source) => isSameIn(it, source)));
    if (other === undefined) continue;
    const name = replacedBy({ ...sink, config: bind(sink, period) });
    const time = other.start === period.start ? `${FULL_TIME}-\${int(period.end)}` : FULL_TIME;
    throw new ConveyorError(
      "failed_precondition",
      `${id}/${sink.id}: the period ${formatPeriod(period, timeZone)} would replace ${name}, ` +
        `which is also the target of ${formatPeriod(other, timeZone)}; give each period its own ` +
        `name, as with ${time}`,
    );
  }
}
