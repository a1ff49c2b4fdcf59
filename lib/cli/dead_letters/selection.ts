import type { RecordId } from "../../../proto/gen/conveyor_etl/common/RecordId.ts";
import type { Invocation } from "../command.ts";
import { isRecordId, parseRecordId } from "../records/record_id.ts";

/** Selects dead letters as the requests do: no ids select all, and no stage all stages. */
export type Selection = {
  readonly pipeline_id: string;
  readonly stage_id: string;
  readonly ids: RecordId[];
  readonly reason: string;
};

/** The arguments are `ACTION PIPELINE [STAGE] [ID...]`. */
export function selectionOf({ args, reason = "" }: Pick<Invocation, "args" | "reason">): Selection {
  const [, pipeline_id = "", ...rest] = args;
  const [first] = rest;
  const hasStage = first !== undefined && !isRecordId(first);
  const ids = hasStage ? rest.slice(1) : rest;
  return { pipeline_id, stage_id: hasStage ? first : "", ids: ids.map(parseRecordId), reason };
}
