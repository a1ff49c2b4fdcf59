/** The conversions of PostgreSQL in the option `convert`. */
import * as z from "zod";
import {
  ALLOWED_CHANGES,
  CONVERT_DESCRIPTION,
  convertOption,
} from "../../../databases/sql/declarations.ts";
import type { Feature } from "../../../steps/options/written.ts";
import { parseTimePattern, PATTERN_RULE } from "./time_pattern.ts";

const NAMES = [
  "seconds",
  "milliseconds",
  "microseconds",
  "epoch_seconds",
  "epoch_milliseconds",
  "epoch_microseconds",
  "uuid",
  "uuid_swapped",
  "utf8",
  "hex",
  "boolean",
  "json",
  "strip_nul",
  ...ALLOWED_CHANGES,
] as const;

/** These conversions apply beside any other, and leave a column its type. */
export const SHARED_NAMES = ["round", "number", "finite", "json_or_string"] as const;

export type ConversionName = Exclude<typeof NAMES[number], typeof SHARED_NAMES[number]>;

const UNKNOWN_NAME = `must be one of ${NAMES.join(", ")}, or a pattern such as "%Y%m%d%H%M%S"`;

const CONVERSION = z.union([
  z.enum(NAMES),
  z.string().regex(/%/, { abort: true, error: UNKNOWN_NAME }).refine(
    (it) => parseTimePattern(it) !== undefined,
    {
      error: `is not a pattern of a time; ${PATTERN_RULE}`,
    },
  ),
], { error: UNKNOWN_NAME });

export const CONVERT_OPTION: z.ZodDefault<z.ZodType<Record<string, string>>> = convertOption(
  CONVERSION,
).default({}).meta({ description: CONVERT_DESCRIPTION });

export function isShared(name: unknown): boolean {
  return SHARED_NAMES.some((it) => it === name);
}

export function newerConversions(convert: unknown): Feature[] {
  return Object.values(convert ?? {}).filter(isShared)
    .map((name) => ({ name: `convert with ${name}`, since: 9 }));
}
