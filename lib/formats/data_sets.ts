/** What other programs keep in the folder of a data set, beside its rows. */
import type { Message } from "../base/mod.ts";

export type TableFormat = "Delta Lake" | "Iceberg" | "Hudi";

/** Matches the work folders of Hadoop, Spark, Hive and S3A, the logs of tables, and the recycle bins of Windows, Synology and QNAP. */
const WORK_FOLDER = new RegExp(
  "^(_temporary|_(task_)?tmp\\..*|_tmp_space\\.db|__magic(_job-.*)?|\\.(spark|hive)-staging.*|_spark_metadata|" +
    "_delta_log|_change_data|\\.hoodie|" +
    "\\$RECYCLE\\.BIN|\\$Recycle\\.Bin|System Volume Information|#recycle|@Recycle)$",
);

/** By the folder in the table's own. That of Iceberg counts only with `ICEBERG_FILE` in it. */
export const TABLE_FOLDERS: ReadonlyMap<string, TableFormat> = new Map([
  ["_delta_log", "Delta Lake"],
  ["metadata", "Iceberg"],
  [".hoodie", "Hudi"],
]);

const ICEBERG_FILE = /\.metadata\.json(\.gz)?$/;

/** Whether a folder has unfinished work, a log or deleted files. Its files would repeat rows of the data set. */
export function isWorkFolder(name: string): boolean {
  return WORK_FOLDER.test(name);
}

/** Whether a file only says that a document is open in Microsoft Office or LibreOffice. */
export function isLockFile(name: string): boolean {
  return /^(~\$.*\.(xl[sta][xmb]?|csv|do[ct][xm]?|ppt[xm]?)|\.~lock\..*#)$/is.test(name);
}

/** Whether this part of a pattern can name such a folder. A wildcard alone does not. */
export function namesHidden(part: string): boolean {
  return /^[_.$#@]/.test(part);
}

/** The table whose log has this file. `root` ends with a slash, or is empty. */
export function findTable(
  path: string,
): { readonly root: string; readonly format: TableFormat } | undefined {
  const found = /(?<=^|\/)(_delta_log|\.hoodie|metadata(?=\/[^/]+$))\//.exec(path);
  const format = TABLE_FOLDERS.get(found?.[1] ?? "");
  if (found === null || format === undefined) return undefined;
  if (format === "Iceberg" && !ICEBERG_FILE.test(path)) return undefined;
  return { root: path.slice(0, found.index), format };
}

/** The folders of those paths that can be the files of a table, up to their partitions. */
export function foldersOfRows(paths: readonly string[]): Set<string> {
  const folders = paths.filter((path) => /\.(parquet|avro|orc)$/i.test(path))
    .map((path) => path.slice(0, path.lastIndexOf("/") + 1));
  return new Set(new Set(folders).values().map(withoutPartitions));
}

/** `folder` ends with a slash, and so does the result unless it is empty. */
export function withoutPartitions(folder: string): string {
  return folder.replace(/(?<=^|\/)([^/=]+=[^/]*\/)+$/, "");
}

export function describeTable(name: string, format: TableFormat): Message {
  return {
    text: `${name} is a table of ${format}, whose log is not read, so deleted and replaced rows ` +
      "would be delivered too; export the table as plain Parquet, or set ignoreTableLog: true",
    options: [["ignoreTableLog", "true"]],
  };
}
