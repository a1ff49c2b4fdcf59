/** Searches the manual for `help --search`, and for a topic that does not exist. */
import { basename } from "../../../base/paths/mod.ts";
import { buildIndex, CONTENTS, listExamples, listTopics, search } from "../../../api/manual/mod.ts";
import { closestMatch, didYouMean, formatColumns } from "../../../base/config/mod.ts";
import { hideInArgument } from "../../../base/mod.ts";
import { commandLine } from "../command_line.ts";
import { CommandError, UsageError } from "../errors.ts";
import { bold, helpCommand, type TextStyle } from "./page_text.ts";
import { separate } from "./text_table.ts";
import { indent, wrap } from "./wrap.ts";

const SUGGESTED_SECTIONS = 5;
const QUOTED_LENGTH = 80;
const MARGIN = "    ";

export function quoteArgument(text: string): string {
  return JSON.stringify(hideInArgument(text).slice(0, QUOTED_LENGTH));
}

export async function showMatches(
  query: string,
  limit: number,
  style: TextStyle,
): Promise<string[]> {
  const matches = search(await buildIndex(listTopics()), query);
  if (matches.length === 0) {
    throw new CommandError(
      `no section has ${quoteArgument(query)}; try fewer or other words\n${contentsHint()}`,
    );
  }
  const shown = matches.slice(0, limit).map(({ topic, anchor, title, excerpt }) => {
    const lines = [title, excerpt].filter(Boolean)
      .flatMap((text) => wrap(text, style.width - MARGIN.length));
    return [bold(helpCommand(topic, anchor), style), ...indent(MARGIN, lines)];
  });
  const count = matches.length;
  if (count > limit) shown.push([`${limit} of ${count} sections; --limit ${count} shows all.`]);
  return separate(shown);
}

/** Suggests the nearest name, and the sections that contain the words. */
export async function unknownTopicError(
  words: readonly string[],
  commandNames: readonly string[],
): Promise<UsageError> {
  const [given = ""] = words;
  const topics = listTopics();
  const names = [...commandNames, ...topics.map(({ name }) => name), ...listExamples()];
  const lines = [`unknown topic ${quoteArgument(given)}${didYouMean(findNearest(given, names))}`];
  const rows = search(await buildIndex(topics), words.join(" ").replaceAll("-", " "))
    .slice(0, SUGGESTED_SECTIONS)
    .map(({ topic, anchor, title }) => [helpCommand(topic, anchor), title]);
  if (rows.length > 0) lines.push("These sections mention it:", formatColumns(rows));
  return new UsageError([...lines, contentsHint()].join("\n"));
}

/** Compares names without their folders, which users leave out. */
function findNearest(given: string, names: readonly string[]): string | undefined {
  const wanted = given.replace(/^.*\//s, "");
  if (wanted === "") return undefined;
  const shortNames = names.map((name) => basename(name));
  const nearest = shortNames.find((name) => name.startsWith(wanted)) ??
    closestMatch(wanted, shortNames);
  return names.find((name) => basename(name) === nearest);
}

function contentsHint(): string {
  return `See "${commandLine(helpCommand(CONTENTS))}" for all topics.`;
}
