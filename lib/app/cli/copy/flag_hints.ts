/** The messages of steps name options. A user of `copy` needs the flags that set them. */
import type { Message, NamedOption } from "../../../base/mod.ts";
import { findStep } from "../../../engine/catalog/mod.ts";
import { optionsSchema } from "../../../steps/mod.ts";
import { escapeControlCharacters } from "../output/format.ts";
import type { CopySteps } from "./manifest.ts";

/** Options with a flag of their own. The others are set with `--read` or `--write`. */
const OWN_FLAGS = {
  source: new Map([
    ["sheet", "--sheet NAME"],
    ["types", "--type COLUMN=TYPE"],
    ["nulls", "--null WORD"],
    ["snakeCase", "--snake-case"],
    ["table", "--table NAME"],
    ["tables", "--table PATTERN"],
    ["exclude", "--exclude PATTERN"],
    ["query", "--query SQL"],
    ["sheets", "--sheet '*'"],
    ["excludeSheets", "--exclude SHEET"],
  ]),
  sink: new Map([["key", "--key COLUMNS"], ["table", "--into NAME"]]),
} as const;

type Role = keyof typeof OWN_FLAGS;

/** Dead letters can have a message each. Only the first ones of a reason are printed. */
const KEPT_MESSAGES = 100;

/** Adds the flags to the output of a job, after the messages that name their options. */
export class FlagHints {
  /** The messages that a line of flags follows, by these flags. */
  readonly #texts = new Map<string, Set<string>>();
  readonly #replacements = new Map<string, string>();
  readonly #shownLines = new Set<string>();

  constructor(private readonly steps: CopySteps) {}

  /** What to do after dead letters are corrected. */
  get replayRemedy(): string {
    const { replace, requireEmpty } = this.steps.sink.options;
    return replace ? "copy again" : `run with --replay${requireEmpty ? " --append" : ""}`;
  }

  /** Call it before the message is printed. */
  add(role: Role, { text, code, subject, options = [] }: Message): void {
    const printed = escapeControlCharacters(text);
    if (code === "target_has_data") {
      const update = "createKey" in this.steps.sink.options ? " --key COLUMNS to update it," : "";
      const remedy = `add --append to keep it,${update} or --replace`;
      this.#replacements.set(printed, escapeControlCharacters(`${subject} has data; ${remedy}`));
    }
    for (const flag of options.flatMap((option) => this.#findFlag(role, option) ?? [])) {
      const texts = this.#texts.get(flag) ?? new Set();
      if (texts.size < KEPT_MESSAGES) this.#texts.set(flag, texts.add(printed));
    }
  }

  /** Each line of flags is added once. */
  apply(output: string): string {
    for (const [text, replacement] of this.#replacements) {
      if (output.includes(text)) return output.replace(text, () => replacement);
    }
    const flags = [...this.#texts].flatMap(([flag, texts]) =>
      texts.values().some((text) => output.includes(text)) ? flag : []
    );
    const line = `  with copy: ${flags.join(" or ")}\n`;
    if (flags.length === 0 || this.#shownLines.has(line)) return output;
    this.#shownLines.add(line);
    return output + line;
  }

  /** A sink can name an option of the source. */
  #findFlag(namedBy: Role, [name, value = "VALUE"]: NamedOption): string | undefined {
    const role = ([namedBy, "source", "sink"] as const).find((one) => {
      const kind = findStep(one, this.steps[one].name);
      return kind !== undefined && name in (optionsSchema(kind).properties ?? {});
    });
    if (role === undefined) return undefined;
    return OWN_FLAGS[role].get(name) ??
      `${role === "source" ? "--read" : "--write"} ${name}=${value}`;
  }
}
