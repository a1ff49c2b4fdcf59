/** The remedies for a user of `copy`, who has flags but no steps. */
import { outputFormatOf } from "../../../formats/mod.ts";
import type { Advice } from "../../../steps/mod.ts";
import type { CopySteps } from "./manifest.ts";
import { hasOption, withValue } from "./option_flags.ts";

const TYPES = { number: "int64", json: "json", base64: "bytes" } as const;

const FOR_DATABASE = {
  readDates: "convert other formats with --query",
  dropFields: "choose fewer with --query",
  renameField: "rename it with --query",
  changeField: "rename it with --query",
  readAs: (): undefined => undefined,
} as const;

const FOR_FILES = {
  readDates: "--read dateFormat=PATTERN reads other formats",
  dropFields: "split the input",
  renameField: "rename it in the file",
  changeField: "rename it in the file",
  readAs: (field: string, notation: keyof typeof TYPES): string =>
    `add ${withValue("--type", `${field}=${TYPES[notation]}`)}`,
} as const;

export function adviceFor(steps: CopySteps): Advice {
  const { options } = steps.sink;
  const format = outputFormatOf(String(options.path ?? options.object ?? ""), options);
  const sync = readsDatabase(steps) ? " --sync to make it equal," : "";
  const update = "createKey" in options ? " --key COLUMNS to update it," : "";
  return {
    ...readsDatabase(steps) ? FOR_DATABASE : FOR_FILES,
    changeTable: "name another one with --into",
    options: {
      append: "--append",
      key: "--key COLUMNS",
      cursor: "--cursor",
      exclude: "--exclude",
      excludeColumns: "--exclude-column",
      maskColumns: "--mask",
      overlap: "--overlap",
      query: "--query",
      into: "--into",
      sync: "--sync",
    },
    hideOrIgnore: (field) =>
      `correct the name, or add --mask ${field}=stars or --mask ${field}=ignore`,
    maskOrClear: (column) => `add --mask ${column}=stars or --mask ${column}=clear`,
    declare: (column, conversion) => `add ${withValue("--convert", `${column}=${conversion}`)}`,
    setInSink: (option, value) => `add --write ${option}=${value}`,
    startAgain: "add --from-start",
    useFilledTarget: format === "xlsx" || format === "json"
      ? "add --replace, or give TO another name"
      : `add --append to keep it,${update}${sync} or --replace`,
  };
}

/** What to do after dead letters are corrected. `continues`: the copy has `--data-dir`. */
export function replayRemedyFor(steps: CopySteps, continues: boolean): string {
  const { replace, replaceWhere, requireEmpty } = steps.sink.options;
  if (replace || replaceWhere || (steps.source.options.sync && !continues)) return "copy again";
  const replay = `run with --replay${requireEmpty ? " --append" : ""}`;
  if (readsDatabase(steps)) return replay;
  return continues
    ? `${replay}; with new --read, --type or --null, run without it`
    : `${replay}; --read, --type and --null apply only to a new copy`;
}

function readsDatabase(steps: CopySteps): boolean {
  return hasOption(steps, "source", "query");
}
