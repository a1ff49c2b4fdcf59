/** What `help TOPIC [SECTION]` prints. */
import { listTopics, type Page, selectSection } from "../../../api/manual/mod.ts";
import { closestMatch, didYouMean } from "../../../base/config/mod.ts";
import { UsageError } from "../errors.ts";
import { formatSections, helpCommand, type TextStyle } from "./page_text.ts";
import { quoteArgument } from "./search_text.ts";
import { separate } from "./text_table.ts";
import { wrap } from "./wrap.ts";

/** The names of the sections come last, since a terminal shows the end of a long page. */
export function showPage(page: Page, style: TextStyle): string[] {
  const step = listTopics().find(({ name }) => name === `steps/${page.topic.name}`);
  return separate([
    formatSections(page.topic, page.sections, style),
    listSections(page, style),
    step === undefined ? [] : [`Options of the step: ${helpCommand(step.name)}`],
  ]);
}

export function showSection(page: Page, name: string, style: TextStyle): string[] {
  const { topic } = page;
  const sections = selectSection(page, name);
  const wholePage = `Whole page: ${helpCommand(topic.name)}`;
  if (sections.length > 0) return separate([formatSections(topic, sections, style), [wholePage]]);
  const suggestion = didYouMean(closestMatch(name, anchorsOf(page)));
  const error = `${topic.name} has no section ${quoteArgument(name)}${suggestion}`;
  throw new UsageError([error, ...listSections(page, style), wholePage].join("\n"));
}

function listSections(page: Page, { width }: TextStyle): string[] {
  const anchors = anchorsOf(page);
  if (anchors.length === 0) return [];
  return wrap(
    `Sections (${helpCommand(page.topic.name, "SECTION")}): ${anchors.join(", ")}`,
    width,
  );
}

function anchorsOf({ sections }: Page): string[] {
  return sections.slice(1).map(({ anchor }) => anchor);
}
