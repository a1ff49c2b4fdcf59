import type { FieldType } from "../../model/record/mod.ts";
import type { Family } from "./facts.ts";

export function familyOf({ kind }: FieldType): Family | undefined {
  if (kind === "integer" || kind === "decimal" || kind === "float") return "number";
  if (kind === "date" || kind === "time" || kind === "timestamp") return "time";
  return kind === "boolean" ? kind : undefined;
}
