/** Prints the manual. `selectProgram` has already handled `help` and `help COMMAND`. */
import {
  CONTENTS,
  findExampleFiles,
  findTopic,
  listTopics,
  readPage,
  selectSection,
} from "../../../api/manual/mod.ts";
import { findCode } from "../../../base/mod.ts";
import type { CliCommand, CommandHandler, Invocation } from "../command.ts";
import { EXIT, UsageError } from "../errors.ts";
import { DEFAULT_SEARCH_LIMIT } from "../flags.ts";
import type { Io } from "../io.ts";
import { saveExample, showExample } from "../manual/example_files.ts";
import type { TextStyle } from "../manual/page_text.ts";
import { showMatches, unknownTopicError } from "../manual/search_text.ts";
import { showPage, showSection } from "../manual/topic_text.ts";
import { printDocument } from "../output/print_document.ts";

const WIDTH = { min: 40, max: 120, default: 80 } as const;

export function createHandler(commands: readonly CliCommand[]): { run: CommandHandler } {
  const commandNames = ["run", "quickstart", ...commands.map(({ name }) => name)];
  return {
    async run(invocation, io) {
      await printDocument(io, await answer(invocation, styleOf(io), commandNames));
      return EXIT.ok;
    },
  };
}

async function answer(
  { args, flagValues, limit }: Invocation,
  style: TextStyle,
  commandNames: readonly string[],
): Promise<string> {
  const query = flagValues.get("search");
  const dir = flagValues.get("save")?.at(-1);
  const path = args.join(" ").replace(/\/$/, "");
  if (query === undefined && findExampleFiles(path).length > 0) {
    if (dir === undefined || dir === "-") return await showExample(path);
    return toText((await saveExample(path, dir)).map((file) => `saved ${file}`));
  }
  if (dir !== undefined) {
    throw new UsageError('--save: needs one example file or folder; "help config" lists them');
  }
  if (query === undefined) return toText(await showTopic(args, style, commandNames));
  const count = flagValues.has("limit") ? limit : DEFAULT_SEARCH_LIMIT;
  return toText(await showMatches([...query, ...args].join(" "), count, style));
}

async function showTopic(
  args: readonly string[],
  style: TextStyle,
  commandNames: readonly string[],
): Promise<string[]> {
  const given = args.flatMap((arg) => arg.split("#"));
  const words = findCode(given[0] ?? "") === undefined ? given : ["problems", ...given];
  const [name = CONTENTS, ...rest] = words;
  const topics = listTopics();
  const topic = findTopic(topics, name === "topics" ? CONTENTS : name);
  if (topic === undefined) throw await unknownTopicError(words, commandNames);
  const page = await readPage(topic);
  const section = rest.join(" ");
  if (section === "") return showPage(page, style);
  // A guide and a step can have one name: `help kafka sink` is a section of the step.
  const step = findTopic(topics, `steps/${name}`);
  const stepPage = step && await readPage(step);
  const owner = [page, stepPage].find((it) => it && selectSection(it, section).length > 0);
  return showSection(owner ?? page, section, style);
}

function styleOf({ env, isTerminal }: Io): TextStyle {
  const columns = Number.parseInt(env.COLUMNS ?? "") ||
    (isTerminal && Deno.consoleSize().columns) || WIDTH.default;
  return {
    width: Math.min(Math.max(columns, WIDTH.min), WIDTH.max),
    hasBold: isTerminal && !env.NO_COLOR && env.TERM !== "dumb",
  };
}

function toText(lines: readonly string[]): string {
  return `${lines.join("\n")}\n`;
}
