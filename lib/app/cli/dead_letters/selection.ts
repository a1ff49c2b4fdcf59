import {
  type DeadLetterId,
  type DeadLetterSelection,
  hasMark,
  ID_FORMAT,
  parseDeadLetterId,
} from "../../../api/operations/mod.ts";
import type { Invocation } from "../command.ts";
import { UsageError } from "../errors.ts";
import type { Search } from "./search.ts";

/** Selects dead letters as the requests do: no ids select all, and no stage all stages. */
export type Selection = DeadLetterSelection & {
  /** The mark of a count, as the web page shows it in its commands. */
  readonly mark?: string | undefined;
  /** With `--where` or a mark. */
  readonly search?: Search | undefined;
};

/** The arguments are `ACTION PIPELINE [STAGE] [ID...|MARK]`. */
export function selectionOf({ args, reason = "" }: Pick<Invocation, "args" | "reason">): Selection {
  const [, pipeline_id = "", ...given] = args;
  const mark = hasMark(given.at(-1) ?? "") ? given.at(-1) : undefined;
  const rest = mark === undefined ? given : given.slice(0, -1);
  const [first] = rest;
  const hasStage = first !== undefined && parseDeadLetterId(first) === undefined;
  const ids = hasStage ? rest.slice(1) : rest;
  return { pipeline_id, stage_id: hasStage ? first : "", ids: ids.map(parseId), reason, mark };
}

function parseId(text: string): DeadLetterId {
  const id = parseDeadLetterId(text);
  if (id !== undefined) return id;
  throw new UsageError(`ID: must be ${ID_FORMAT}, got ${JSON.stringify(text)}`);
}
