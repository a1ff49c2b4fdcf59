/** What the name of a file or object says about how it is written. Pure. */
import { compressionOfName } from "./compression.ts";
import { extensionOf, type FILE_OUTPUT_NAMES } from "./formats.ts";

export type OutputName = typeof FILE_OUTPUT_NAMES[number];

type Written = Readonly<Record<string, unknown>>;

/** The options that the extension of a target implies. */
export const WRITTEN_BY_NAME: ReadonlyMap<string, OutputName> = new Map([
  ["csv", "csv"],
  ["tsv", "csv"],
  ["tab", "csv"],
  ["jsonl", "jsonl"],
  ["ndjson", "jsonl"],
  ["json", "json"],
  ["parquet", "parquet"],
  ["xlsx", "xlsx"],
]);

/** A list cannot grow, so a `.json` file that is appended to has JSON lines. */
export function outputFormatOf(
  name: string,
  { format, replace, requireEmpty }: Written,
): OutputName {
  if (format !== undefined) return format as OutputName;
  const named = WRITTEN_BY_NAME.get(extensionOf(name)) ?? "jsonl";
  return named === "json" && replace !== true && requireEmpty !== true ? "jsonl" : named;
}

/** Adds the options that the name implies, unless they are set. */
export function withNamedOptions<Options extends Written>(
  name: string,
  options: Options,
): Options & { readonly format: OutputName } {
  const format = outputFormatOf(name, options);
  const hasTabs = format === "csv" && /^(tsv|tab)$/.test(extensionOf(name));
  const compression = compressionOfName(name);
  return {
    ...options,
    format,
    ...hasTabs && options.delimiter === undefined && { delimiter: "\t" },
    ...compression && options.compression === undefined && { compression },
  };
}
