/** The extensions of files that are read without an option for their format. */
import { extensionOf } from "./formats.ts";

export const READ_BY_NAME: readonly string[] = [
  ...["csv", "tsv", "tab", "json", "jsonl", "ndjson"],
  ...["parquet", "avro", "xlsx", "xlsm"],
];

/** The markers of Spark and Hadoop, and what Windows keeps in a folder. */
export const NO_DATA =
  /^(_SUCCESS|_(common_)?metadata|_(started|committed)_\w+|Thumbs\.db|desktop\.ini)$/;

const SHOWN_FILES = 10;

export function isReadByName(name: string): boolean {
  return READ_BY_NAME.includes(extensionOf(name));
}

/** The first names in their order, for a message. */
export function listNames(names: readonly string[]): string {
  const shown = names.toSorted().slice(0, SHOWN_FILES).join(", ");
  return names.length > SHOWN_FILES ? `${shown} and ${names.length - SHOWN_FILES} more` : shown;
}
