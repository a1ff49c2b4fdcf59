/** Keeps a sink from adding to a file in another notation. Releases up to 0.8.0 had other defaults. */
import { OpenFile } from "../../../formats/files/open_file.ts";
import { FileError } from "../../../formats/file_text.ts";
import type { ReadableFile } from "../../../formats/input.ts";
import { openReader } from "../../../formats/record_reader.ts";
import { openText } from "../../../formats/text_stream.ts";
import { JsonObject } from "../../../model/record/mod.ts";
import { DecisionError } from "../../../steps/step.ts";
import { STEP_LIMITS } from "../../../base/mod.ts";

/** The choices that the sink has made without an option. */
export type Defaults = {
  readonly writesCsv: boolean;
  readonly writesTabs: boolean;
  readonly writesReasons: boolean;
};

type EarlierOption = "format" | "delimiter" | "reasons";

/** What an earlier file has, and the value that continues it, by option. */
const EARLIER: Readonly<
  Record<EarlierOption, { readonly content: string; readonly value: string }>
> = {
  format: { content: "JSON lines, but its name says CSV", value: "jsonl" },
  delimiter: { content: "commas, but its name says tabs", value: '","' },
  reasons: { content: "dead letters without their reasons", value: "false" },
};

const HEAD_BYTES = 1_024;

export class EarlierNotation {
  /** Real paths. */
  readonly #checked = new Set<string>();

  constructor(private readonly defaults: Defaults) {}

  /** Throws DecisionError. */
  async check(name: string, path: string): Promise<void> {
    if (!Object.values(this.defaults).includes(true) || this.#checked.has(path)) return;
    // Opening a pipe would wait for its writer.
    const info = await Deno.stat(path).catch(() => undefined);
    const file = info?.isFile && info.size > 0
      ? await OpenFile.open(path).catch(() => {})
      : undefined;
    try {
      const option = file && await findEarlierOption(file, name, this.defaults);
      if (option !== undefined) throw describeChange(name, option);
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
    } finally {
      file?.release();
    }
    if (this.#checked.size >= STEP_LIMITS.openTargets) this.#checked.clear();
    this.#checked.add(path);
  }
}

async function findEarlierOption(
  file: ReadableFile,
  name: string,
  { writesCsv, writesTabs, writesReasons }: Defaults,
): Promise<EarlierOption | undefined> {
  if (writesCsv || writesTabs) {
    const head = (await (await openText(file, undefined)).read(HEAD_BYTES)).toString();
    if (writesCsv && /^\s*(\{\s*["}]|\[\s*[{["\d])/.test(head)) return "format";
    // A single name with a comma is in quotes.
    if (writesTabs && /^[^\t\n",]*,[^\t\n]*\n/.test(head)) return "delimiter";
  }
  return writesReasons && await lacksReasons(file, name) ? "reasons" : undefined;
}

function describeChange(name: string, option: EarlierOption): DecisionError {
  const { content, value } = EARLIER[option];
  return new DecisionError({
    text: `${name} has ${content}; set ${option}: ${value} to continue it, or move the file away`,
    options: [[option, value]],
  });
}

async function lacksReasons(file: ReadableFile, name: string): Promise<boolean> {
  // A last line that a crash has cut is no record yet.
  const [first] = await (await openReader(file, { name, skipRows: 0 })).read("growing");
  if (first === undefined) return false;
  const text = new TextDecoder().decode(first.payload);
  // A line with reasons can be above the limit of a record.
  if (first.error !== undefined) return !text.includes('"pipeline_id"');
  return JsonObject.parse(text)?.get("stage_id") === undefined;
}
