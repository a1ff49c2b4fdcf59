/** Converts the options of a stage from and to the message `Stage`. */
import {
  buildStageOptions,
  defaultOf,
  nestValues,
  type OptionValue,
  optionValue,
  STAGE_FIELDS,
  type StageField,
  type StageOptions,
  valueAt,
} from "../../../model/pipeline/mod.ts";
import type { Stage, Stage__Output } from "../../../../proto/gen/conveyor_etl/router/Stage.ts";
import { parseEnum, RequestErrors } from "../rpc/validation.ts";

export function toWireOptions(options: StageOptions): Stage {
  return nestValues(STAGE_FIELDS.map((field) => {
    const value = optionValue(options, field);
    return [field.wirePath, field.kind === "enum" ? toEnumName(field, value) : value];
  }));
}

/** An unknown enum value is added to `errors` and read as the default. */
export function parseStageOptions(
  stage: Stage__Output,
  errors: RequestErrors = new RequestErrors(),
  path = "stage",
): StageOptions {
  return buildStageOptions((field) => {
    const given = valueAt(stage, field.wirePath);
    if (field.kind === "integer" || given === undefined) {
      return given === undefined ? defaultOf(field) : Number(given);
    }
    const names = new Map<string, OptionValue>([
      [toEnumName(field, "unspecified"), defaultOf(field)],
      ...field.values.map((value) => [toEnumName(field, value), value] as const),
    ]);
    const fieldPath = `${path}.${field.wirePath.join(".")}`;
    return parseEnum(errors, fieldPath, names, String(given)) ?? defaultOf(field);
  });
}

/** For example `ORDERING_NONE`. */
function toEnumName({ wirePath }: StageField, value: OptionValue): string {
  return `${wirePath.at(-1)}_${value}`.toUpperCase();
}
