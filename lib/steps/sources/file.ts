import { hash } from "node:crypto";
import { glob } from "node:fs/promises";
import { resolve } from "@std/path";
import { z } from "zod";
import { STEP_LIMITS } from "../../base/mod.ts";
import { source } from "../define_step.ts";
import { csvRows, type FileFormat, JSON_LINES, TEXT_LINES } from "../files/file_formats.ts";
import { PathReader } from "../files/path_reader.ts";
import { Semaphore } from "../semaphore.ts";
import { type SourceStep, type StepContext, StepUnavailableError } from "../step.ts";

const OPTIONS = z.strictObject({
  path: z.string().min(1).meta({
    description:
      "Path of the file, or a pattern such as `logs/*.jsonl`, which `**` extends to subfolders",
  }),
  follow: z.boolean().default(false).meta({
    description: "Whether to wait for more records when the end of the file is reached",
  }),
  format: z.enum(["json", "csv", "text"]).optional().meta({
    description:
      "`json` for a JSON value per line, `csv`, or `text` for lines of text; `csv` by default " +
      "if the path ends with .csv, else `json`",
  }),
  delimiter: z.string().length(1, { error: "must be one character" }).default(",").meta({
    description: "Character between the values of a CSV row",
  }),
  columns: z.array(z.string().min(1)).min(1).optional().meta({
    description: "Names of the CSV columns, if the first row does not hold them",
  }),
});

type Options = z.output<typeof OPTIONS>;

export const FILE_SOURCE = source({
  name: "file",
  summary: "Reads JSON lines, CSV or text from files",
  details:
    `A CSV row becomes a JSON object with its values as strings; [parse](parse.md) turns them into
numbers and times. A line of text becomes \`{"line": "…"}\`. Empty lines are skipped. A row that does not
fit its columns becomes a dead letter with the reason.

A line counts once its newline is there. The last line of a file that is not followed, or that has been
replaced, also counts without one.

A followed file may be truncated, replaced or renamed by log rotation at any time: the rest of the old
file is read first, then those that were written after it. A file that vanishes is read again when it is
back.

Every file that matches a pattern is read at the same time, as a partition of its own, so the order
between files is not kept. A pattern must not match the names that rotated files get.`,
  example: "file: { path: orders.jsonl, follow: true }",
  shorthand: "path",
  isLocal: true,
  options: OPTIONS,
  create: (options, context) => new FileSource(options, context),
});

class FileSource implements SourceStep {
  /** Paths by partition. */
  #paths: ReadonlyMap<number, string> = new Map();
  readonly #slots = new Semaphore(STEP_LIMITS.filesAtOnce);
  readonly #format: FileFormat;

  constructor(private readonly options: Options, private readonly context: StepContext) {
    this.#format = formatOf(options);
  }

  async partitions(): Promise<readonly number[]> {
    const { path } = this.options;
    this.#paths = isPattern(path) ? await this.#match(path) : new Map([[0, path]]);
    return [...this.#paths.keys()];
  }

  async run(...[partition, from, push, signal]: Parameters<SourceStep["run"]>): Promise<void> {
    if (!this.#paths.has(partition)) await this.partitions();
    const name = this.#paths.get(partition);
    if (name === undefined) return;
    const { path: pattern, follow } = this.options;
    const options = {
      partition,
      path: await this.context.files.resolve(name),
      format: this.#format,
      follow,
      metadata: isPattern(pattern) ? new Map([["file", name]]) : undefined,
      isOther: (path: string) => [...this.#paths.values()].some((one) => resolve(one) === path),
    };
    const reader = new PathReader(options, this.context, push, signal);
    // A followed file is open all the time, but needs no memory while it does not grow.
    if (follow) await reader.run(from);
    else await this.#slots.run(() => reader.run(from));
  }

  async #match(pattern: string): Promise<Map<number, string>> {
    const limit = this.options.follow ? STEP_LIMITS.followedFiles : STEP_LIMITS.files;
    const paths = new Map<number, string>();
    for await (const path of glob(pattern)) {
      if (!(await Deno.stat(path).catch(() => undefined))?.isFile) continue;
      const partition = partitionOf(path);
      const other = paths.get(partition);
      if (other !== undefined) {
        throw new StepUnavailableError(`${path} and ${other} get the same partition; rename one`);
      }
      paths.set(partition, path);
      if (paths.size > limit) {
        throw new StepUnavailableError(`${pattern} matches more than ${limit} files`);
      }
    }
    return paths;
  }
}

function isPattern(path: string): boolean {
  return /[*?[{]/.test(path);
}

/** Derived from the path alone, so that it stays the same when other files come and go. */
function partitionOf(path: string): number {
  return Number.parseInt(hash("sha256", path, "hex").slice(0, 8), 16);
}

function formatOf({ path, format, delimiter, columns }: Options): FileFormat {
  const name = format ?? (path.toLowerCase().endsWith(".csv") ? "csv" : "json");
  if (name === "csv") return csvRows(delimiter, columns);
  return name === "text" ? TEXT_LINES : JSON_LINES;
}
