/** The options that `mask` and `remove` share. */
import * as z from "zod";
import type { HiddenNames, Written } from "../steps/step.ts";
import { fieldPath } from "../steps/options/field_paths.ts";
import { field } from "../steps/options/schema.ts";

export const HIDING_SINCE = 9;

export const IGNORE_OPTION: z.ZodOptional<z.ZodArray<z.ZodType<string, string>>> = z.array(field())
  .optional().meta({
    since: HIDING_SINCE,
    description: "Fields with a [similar name](../masking.md#similar-names) that pass unchanged",
  });

const NAME_OPTIONS = ["fields", "columns", "clearColumns", "ignore"] as const;

/** For the capability `hides`. It also takes parsed options. */
export function hiddenNamesOf(written: Written): HiddenNames {
  const listOf = (option: string): unknown[] => [written[option] ?? []].flat();
  const namesOf = (option: string): string[] =>
    listOf(option).filter((it) => typeof it === "string");
  return {
    fields: namesOf("fields").map(fieldPath),
    columns: namesOf("columns"),
    clearColumns: namesOf("clearColumns"),
    ignore: namesOf("ignore").map(fieldPath),
    mergesValues: false,
    hasReference: NAME_OPTIONS.flatMap(listOf).some((it) => typeof it !== "string"),
  };
}
