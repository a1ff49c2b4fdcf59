import { source } from "../../steps/define_step.ts";
import { decodeFilePosition, withPending } from "./file_position.ts";
import { checkFileDialect } from "../../formats/options/format_options.ts";
import { checkTyping } from "../../formats/options/typing_options.ts";
import { hasTyping } from "../../formats/typing/typing.ts";
import type { FileOffer, Listing } from "../../formats/files/listing.ts";
import { listArchives } from "./load/list_archives.ts";
import { listFiles } from "./load/list_files.ts";
import { listStandardInput } from "./load/read_standard_input.ts";
import { isStandardInput } from "../../formats/files/standard_input.ts";
import type { SourceContext, SourceEdit } from "../../steps/step.ts";
import { checkFileLoop } from "./loop.ts";
import { FILE_SOURCE_DETAILS } from "./source_details.ts";
import { FileSource } from "./load/file_source.ts";
import { findEarliestOffset } from "./follow/log_position.ts";
import { CHOICE_OPTIONS } from "./repair.ts";
import { checkChoice, type LoadOptions, pathsIn, SOURCE_OPTIONS } from "./source_options.ts";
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
  loads(written) {
    const { path, follow, format, unzip, items } = written;
    if (format === "container") return undefined;
    if (!isStandardInput(path)) return follow ? undefined : unzip ? "spooled" : "files";
    // A pause in the input would look like the end of a document.
    return unzip || items !== undefined || hasTyping(written) ? "spooled" : undefined;
  },
  forgetsPartitions: true,
  checkLoop: checkFileLoop,
  // The errors of records that 0.2.0 has stored have no checksum.
  edits: { describe: describeEdit, ignoresOtherPositions: true, needsJsonCorrection: true },
  samples: { options: (path) => ({ path, follow: false }) },
  whyJobOnly: ({ unzip }) =>
    unzip ? "unzip reads an archive once; run the pipeline with once, or unpack it" : undefined,
  async create(options, context) {
    const { follow, format } = options;
    const isLog = format === "container" || (follow && !isStandardInput(pathOf(options)));
    const loaded = options as LoadOptions;
    const step = isLog
      ? new (await import("./follow/log_source.ts")).LogSource(options, context)
      : new FileSource(loaded, context);
    return Object.assign(step, {
      offer(signal: AbortSignal, cleanUp: AsyncDisposableStack): Promise<FileOffer> {
        const list = (): Promise<Listing> => listInput(loaded, context, signal, cleanUp);
        return Promise.resolve({ kind: "files", context, options: loaded, list });
      },
    });
  },
});

function listInput(
  options: LoadOptions,
  context: SourceContext,
  signal: AbortSignal,
  cleanUp: AsyncDisposableStack,
): Promise<Listing> {
  const input = isStandardInput(pathOf(options)) ? context.mode.job?.standardInput : undefined;
  if (input) signal.addEventListener("abort", () => input.close());
  if (options.unzip) return listArchives(options, context, signal, cleanUp);
  return input
    ? listStandardInput(input, options, context, cleanUp)
    : listFiles(options, context, signal);
}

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
