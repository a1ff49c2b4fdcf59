/** The options of the `file` source. */
import * as z from "zod";
import { toSlashes } from "../../base/paths/mod.ts";
import { LOAD_CHECKS_OPTION } from "../../steps/options/load_checks.ts";
import {
  FILE_DIALECT,
  FORMAT_DESCRIPTION,
  FORMAT_OPTIONS,
  IGNORE_TABLE_LOG,
  PARTITIONS,
  UNZIP,
} from "../../formats/options/format_options.ts";
import { FORMAT_NAMES, type FormatName } from "../../formats/formats.ts";
import { isStandardInput } from "../../formats/files/standard_input.ts";
import type { Config, Finding } from "../../steps/step.ts";
import { type FileChoice, isPattern } from "./file_pattern.ts";
import { MULTILINE } from "../../formats/options/multiline_option.ts";
import { TYPING } from "../../formats/options/typing_options.ts";
import { itemsOf } from "../../steps/options/record_key.ts";
import { patterns } from "../../steps/options/schema.ts";

const PATH_RULE = "must be a path or pattern, or a list of them";

const LISTED_PATH: z.ZodString = z.string().min(1, { error: "must be a path or pattern" })
  .refine((path) => !isStandardInput(path), {
    error: "is the standard input, which cannot be in a list; give it a source of its own",
  });

const PATH: z.ZodType<FileChoice["path"]> = z.union([
  // A stage stores a list as JSON, which is decoded only if it does not pass as a path.
  z.string().min(1).refine((text) => parseList(text) === undefined),
  z.array(LISTED_PATH).min(1, { error: PATH_RULE }),
], { error: PATH_RULE })
  .transform((path) => {
    const paths = [path].flat().map(toSlashes);
    return paths.length === 1 ? paths[0] as string : paths;
  });

/** Undefined for a single path. The pattern `[12]` is one, although it is JSON. */
function parseList(text: string): readonly unknown[] | undefined {
  return /^\[\d+\]$/.test(text) ? undefined : itemsOf(text);
}

/** The paths and patterns of a stage. A reference stays JSON. */
export function pathsIn(config: Config): string[] {
  const text = config.get("path");
  if (text === undefined) return [];
  return (parseList(text) ?? [text]).map((it) => typeof it === "string" ? it : JSON.stringify(it));
}

export const SOURCE_OPTIONS = z.strictObject({
  path: PATH.meta({
    description:
      "Path of the file, or a pattern such as `logs/*.jsonl`, which `**` extends to subfolders; or a [list of them](#choosing-files-and-lines). `-` is the standard input of `once`",
  }),
  follow: z.boolean().default(false).meta({
    description: "Whether the file is a log, which grows line by line and can be rotated",
  }),
  since: z.enum(["earliest", "latest"]).optional().meta({
    description:
      "`latest` [skips the lines](#choosing-files-and-lines) that exist when the source first runs",
  }),
  exclude: patterns().optional().meta({
    description: "Patterns of [files to leave out](#choosing-files-and-lines), such as `*.gz`",
  }),
  loadChecks: LOAD_CHECKS_OPTION,
  partitions: PARTITIONS,
  ignoreTableLog: IGNORE_TABLE_LOG,
  unzip: UNZIP,
  ...FORMAT_OPTIONS,
  format: z.enum([...FORMAT_NAMES, "container"]).optional().meta({
    description: FORMAT_DESCRIPTION,
  }),
  multiline: MULTILINE,
  ...FILE_DIALECT,
  ...TYPING,
});

export type SourceOptions = z.output<typeof SOURCE_OPTIONS>;

/** The options of a source that loads files. Only a follower reads the format `container`. */
export type LoadOptions = SourceOptions & { readonly format?: FormatName | undefined };

const NOT_FOR_CONTAINERS: readonly string[] = [
  "unzip",
  "encoding",
  "skipRows",
  "skipFooter",
  "footer",
  ...Object.keys(TYPING),
];

const JOINED_FORMATS: readonly unknown[] = ["text", "raw", "container"];

/** Checks `since`, `exclude`, `multiline` and `format: container`. */
export function checkChoice(written: Readonly<Record<string, unknown>>): Finding[] {
  const { path, since, exclude, format } = written;
  const isStream = typeof path === "string" && isStandardInput(path);
  const findings: Finding[] = [];
  const refuse = (option: string, message: string): void => {
    findings.push({ severity: "error", path: option, message });
  };
  if (exclude !== undefined && typeof path === "string" && !isPattern(path)) {
    refuse("exclude", "needs a pattern as the path, such as logs/*.log");
  }
  if (since === "latest" && (isStream || written.unzip)) {
    refuse("since", "needs files that stay, not standard input or an archive; remove it");
  }
  if (written.multiline !== undefined && !JOINED_FORMATS.includes(format)) {
    refuse("multiline", "joins lines of text; set format to text, raw or container");
  }
  if (format !== "container") return findings;
  if (isStream) refuse("format", "needs the path of a log file, which names its container");
  for (const option of NOT_FOR_CONTAINERS.filter((it) => written[it])) {
    refuse(option, "cannot be combined with format: container, whose fields are fixed; remove it");
  }
  return findings;
}
