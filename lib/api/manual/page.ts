/** Parses a page into its sections. */
import { readFile } from "node:fs/promises";
import { Lexer, type MarkedToken } from "marked";
import { PACKAGE_DIR } from "../../base/mod.ts";
import { asBuiltIn, toPlainText } from "./tokens.ts";
import type { Topic } from "./topics.ts";

/** A heading, and the blocks up to the next heading of any depth. */
export type Section = {
  readonly heading: string;
  /** 1 for the title of the page. */
  readonly depth: number;
  readonly anchor: string;
  readonly blocks: readonly MarkedToken[];
};

export type Page = {
  readonly topic: Topic;
  readonly title: string;
  readonly sections: readonly Section[];
};

export async function readPage(topic: Topic): Promise<Page> {
  return parsePage(topic, await readFile(`${PACKAGE_DIR}/${topic.path}`, "utf8"));
}

/** A page starts with its title. Comments, which mark the generated parts, are left out. */
export function parsePage(topic: Topic, markdown: string): Page {
  const sections: Section[] = [];
  let blocks: MarkedToken[] = [];
  for (const token of asBuiltIn(Lexer.lex(markdown))) {
    if (token.type === "heading") {
      const heading = toPlainText(token.tokens);
      blocks = [];
      sections.push({ heading, depth: token.depth, anchor: newAnchor(heading, sections), blocks });
    } else if (token.type !== "space" && !token.raw.startsWith("<!--")) blocks.push(token);
  }
  return { topic, title: sections[0]?.heading ?? topic.name, sections };
}

/** Returns the section with this anchor or heading, and its subsections. Empty if there is none. */
export function selectSection({ sections }: Page, name: string): Section[] {
  const first = sections.find(({ anchor }) => anchor === toAnchor(name));
  if (first === undefined) return [];
  const later = sections.slice(sections.indexOf(first) + 1);
  const end = later.findIndex(({ depth }) => depth <= first.depth);
  return [first, ...later.slice(0, end < 0 ? undefined : end)];
}

/** Anchors are those of GitHub, so that one link works there too. A repeated one gets a number. */
function newAnchor(heading: string, earlier: readonly Section[]): string {
  const anchor = toAnchor(heading);
  const repeatCount = earlier.filter((section) => toAnchor(section.heading) === anchor).length;
  return repeatCount === 0 ? anchor : `${anchor}-${repeatCount}`;
}

function toAnchor(heading: string): string {
  return heading.toLowerCase().replace(/[^\p{L}\p{N}\s_-]/gu, "").trim().replace(/\s/g, "-");
}
