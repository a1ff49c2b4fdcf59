import { source } from "../../steps/define_step.ts";
import { decodeFilePosition, withPending } from "./file_position.ts";
import { checkFileDialect } from "../../formats/options/format_options.ts";
import { checkTyping } from "../../formats/options/typing_options.ts";
import { readArchives } from "./load/read_archives.ts";
import { isStandardInput } from "../../formats/files/standard_input.ts";
import { incrementOf, type SourceEdit } from "../../steps/step.ts";
import { checkFileLoop } from "./loop.ts";
import { FILE_SOURCE_DETAILS } from "./source_details.ts";
import { FileSource } from "./load/file_source.ts";
import { findEarliestOffset } from "./follow/log_position.ts";
import { LogSource } from "./follow/log_source.ts";
import { CHOICE_OPTIONS } from "./repair.ts";
import { checkChoice, pathsIn, SOURCE_OPTIONS } from "./source_options.ts";
import { pathOf } from "./file_pattern.ts";

export const FILE_SOURCE = source({
  name: "file",
  summary: "Reads JSON, CSV, Excel, Parquet or text from files",
  details: FILE_SOURCE_DETAILS,
  example: "file: { path: orders.jsonl, follow: true }",
  shorthand: "path",
  options: SOURCE_OPTIONS,
  check: (
    written,
  ) => [...checkFileDialect(written), ...checkTyping(written), ...checkChoice(written)],
  input: ({ path }) => typeof path === "string" && isStandardInput(path) ? "transient" : "stable",
  files: { isLocal: true, inputPaths: pathsIn },
  exactlyOnce: {
    // Only reading from its start gives the checksum of a file up to the offset.
    rewind: (current) => ({ sequence: 0n, position: withPending(undefined, current) }),
    earliestOffset: (current) =>
      findEarliestOffset(current) ?? decodeFilePosition(current)?.base ?? 0n,
    renumbers: ({ path }) => typeof path === "string" && isStandardInput(path),
  },
  loads: ({ path, follow, format, unzip }) =>
    follow || unzip || format === "container" || isStandardInput(String(path))
      ? undefined
      : "files",
  forgetsPartitions: true,
  checkLoop: checkFileLoop,
  // The errors of records that 0.2.0 has stored have no checksum.
  edits: { describe: describeEdit, ignoresOtherPositions: true, needsJsonCorrection: true },
  samples: { options: (path) => ({ path, follow: false }) },
  whyJobOnly: ({ unzip }) =>
    unzip ? "unzip reads an archive once; run the pipeline with once, or unpack it" : undefined,
  create(options, context) {
    const { follow, unzip, format } = options;
    const increment = incrementOf(context);
    if (increment?.kind === "files" && format !== "container") {
      return {
        async run(read) {
          const { readNewFiles } = await import("./load/new_files.ts");
          await readNewFiles({ ...options, format }, increment, context, read);
        },
        findGone: () => Promise.resolve(new Set()),
      };
    }
    if (format === "container" || (follow && !isStandardInput(pathOf(options)))) {
      return new LogSource(options, context);
    }
    if (!unzip) return new FileSource({ ...options, format }, context);
    return {
      run: (read) => readArchives({ ...options, format }, context, read),
      findGone: () => Promise.resolve(new Set()),
    };
  },
});

function describeEdit(
  { changed, previous, config, hasDeadLetters, hasExactlyOnce }: SourceEdit,
): string | undefined {
  const keepsPaths = pathsIn(previous).every((path) => pathsIn(config).includes(path));
  // A follower finds its files in the positions of the old path.
  if (!keepsPaths && config.get("follow") !== "true") {
    return "has another path; a file that it has read can be delivered again if a pattern or list replaces its " +
      "path or the reverse, or if its path is written differently; move such files away first";
  }
  if (!hasDeadLetters || changed.every((name) => CHOICE_OPTIONS.includes(name))) return undefined;
  return hasExactlyOnce
    ? "does not read files with unreadable lines again, since exactlyOnce would repeat their other " +
      "rows; correct the dead letters, or use offsets delete"
    : "reads files with unreadable lines again from the start, so their other lines are repeated";
}
