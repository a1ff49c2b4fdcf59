/** The messages of steps name options and further steps. A user of `copy` needs flags instead. */
import type { Message, NamedOption } from "../../../base/mod.ts";
import { findStep } from "../../../engine/catalog/mod.ts";
import { optionsSchema, STEP_ADVICE, type StepAdvice } from "../../../steps/mod.ts";
import { escapeControlCharacters } from "../output/format.ts";
import type { CopySteps } from "./manifest.ts";

/** Options with a flag of their own, and the name of its value. The others are set with `--read` or `--write`. */
const OWN_FLAGS = {
  source: new Map<string, readonly [flag: string, value?: string]>([
    ["sheet", ["--sheet", "NAME"]],
    ["types", ["--type", "COLUMN=TYPE"]],
    ["nulls", ["--null", "WORD"]],
    ["snakeCase", ["--snake-case"]],
    ["fileColumn", ["--file-column", "NAME"]],
    ["headers", ["--http-header", "NAME=env:VARIABLE"]],
    ["table", ["--table", "NAME"]],
    ["tables", ["--table", "PATTERN"]],
    ["exclude", ["--exclude", "PATTERN"]],
    ["query", ["--query", "SQL"]],
    ["cursor", ["--cursor", "COLUMNS"]],
    ["sheets", ["--sheet", "'*'"]],
    ["excludeSheets", ["--exclude", "SHEET"]],
  ]),
  sink: new Map<string, readonly [flag: string, value?: string]>([
    ["key", ["--key", "COLUMNS"]],
    ["table", ["--into", "NAME"]],
    ["convert", ["--convert", "TABLE.COLUMN=CONVERSION"]],
  ]),
} as const;

type Role = keyof typeof OWN_FLAGS;

/** What replaces the advice to add a step, for a database and for files as FROM. */
const COPY_ADVICE: Readonly<Record<StepAdvice, readonly [database: string, files: string]>> = {
  readDates: [
    "convert other formats with --query",
    "--read dateFormat=PATTERN reads other formats",
  ],
  dropFields: ["choose fewer with --query", "split the input"],
  renameField: ["rename it with --query", "rename it in the file"],
  changeField: ["rename it with --query", "rename it in the file"],
  changeTable: ["name another one with --into", "name another one with --into"],
};

/** Dead letters can have a message each. Only the first ones of a reason are printed. */
const KEPT_MESSAGES = 100;

/** Adds the flags to the output of a job, after the messages that name their options. */
export class FlagHints {
  /** The messages that a line of flags follows, by these flags. */
  readonly #texts = new Map<string, Set<string>>();
  readonly #replacements = new Map<string, string>();
  readonly #shownLines = new Set<string>();
  readonly #readsDatabase: boolean;

  /** `continues`: the copy has `--data-dir`. */
  constructor(private readonly steps: CopySteps, private readonly continues = false) {
    this.#replacements.set('run "once --from-start"', "add --from-start");
    this.#readsDatabase = this.#hasOption("source", "query");
    for (const [name, [database, files]] of Object.entries(COPY_ADVICE)) {
      this.#replacements.set(
        STEP_ADVICE[name as StepAdvice],
        this.#readsDatabase ? database : files,
      );
    }
  }

  /** What to do after dead letters are corrected. */
  get replayRemedy(): string {
    const { replace, requireEmpty } = this.steps.sink.options;
    if (replace) return "copy again";
    const replay = `run with --replay${requireEmpty ? " --append" : ""}`;
    if (this.#readsDatabase) return replay;
    return this.continues
      ? `${replay}; with new --read, --type or --null, run without it`
      : `${replay}; --read, --type and --null apply only to a new copy`;
  }

  /** Call it before the message is printed. */
  add(role: Role, { text, cause, subject, options = [] }: Message): void {
    const printed = escapeControlCharacters(text);
    if (cause === "target_has_data") {
      const update = "createKey" in this.steps.sink.options ? " --key COLUMNS to update it," : "";
      const { format } = this.steps.sink.options;
      const remedy = format === "xlsx" || format === "json"
        ? "add --replace, or give TO another name"
        : `add --append to keep it,${update} or --replace`;
      this.#replacements.set(printed, escapeControlCharacters(`${subject} has data; ${remedy}`));
    }
    if (cause === "advises_step") {
      const remedy = this.#readsDatabase ? "--query" : "--type COLUMN=TYPE";
      const replacement = `${subject}; to change that, convert them with ${remedy}`;
      this.#replacements.set(printed, escapeControlCharacters(replacement));
    }
    for (const flag of options.flatMap((option) => this.#findFlag(role, option) ?? [])) {
      const texts = this.#texts.get(flag) ?? new Set();
      if (texts.size < KEPT_MESSAGES) this.#texts.set(flag, texts.add(printed));
    }
  }

  /** Each line of flags is added once. */
  apply(given: string): string {
    const flags = [...this.#texts].flatMap(([flag, texts]) =>
      texts.values().some((text) => given.includes(text)) ? flag : []
    );
    let output = given;
    for (const [text, replacement] of this.#replacements) {
      output = replaceInMessages(output, text, replacement);
    }
    const line = `  with copy: ${flags.join(" or ")}\n`;
    if (flags.length === 0 || this.#shownLines.has(line)) return output;
    this.#shownLines.add(line);
    return output + line;
  }

  /** A sink can name an option of the source. */
  #findFlag(namedBy: Role, [name, value]: NamedOption): string | undefined {
    const role = ([namedBy, "source", "sink"] as const).find((it) => this.#hasOption(it, name));
    if (role === undefined) return undefined;
    // Without `header`, the row with the old names would be data.
    if (name === "columns" && role === "source" && value === undefined) {
      const header = "header" in this.steps.source.options ? "" : " --read header=true";
      return `--read 'columns=[NAME,…]'${header}`;
    }
    const [flag, placeholder] = OWN_FLAGS[role].get(name) ?? [];
    if (flag === undefined) {
      const general = role === "source" ? "--read" : "--write";
      // A list or a pattern needs quotes in a shell. A string in quotes has them already.
      if (/^\[|\*/.test(value ?? "")) return withValue(general, `${name}=${value}`);
      return `${general} ${name}=${value ?? "VALUE"}`;
    }
    if (placeholder === undefined) return flag;
    return value === undefined ? `${flag} ${placeholder}` : withValue(flag, value);
  }

  #hasOption(role: Role, name: string): boolean {
    const kind = findStep(role, this.steps[role].name);
    const [option = ""] = name.split(".");
    return kind !== undefined && option in (optionsSchema(kind).properties ?? {});
  }
}

/** An indented line is the payload of a dead letter, which stays as it is. */
function replaceInMessages(output: string, text: string, replacement: string): string {
  if (!output.includes(text)) return output;
  return output.replaceAll(/^(?! {2}).+$/gm, (line) => line.replaceAll(text, () => replacement));
}

/** The result can be pasted into a shell. */
function withValue(flag: string, value: string): string {
  const word = /^[\w./=,+-]+$/.test(value) ? value : `'${value.replaceAll("'", "'\\''")}'`;
  return `${flag}${value.startsWith("-") ? "=" : " "}${escapeControlCharacters(word)}`;
}
