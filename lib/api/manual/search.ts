/** Finds the sections that contain all words of a query. */
import type { MarkedToken } from "marked";
import { readPage } from "./page.ts";
import { asBuiltIn, toPlainText } from "./tokens.ts";
import { CONTENTS, type Topic } from "./topics.ts";

export type Match = {
  readonly topic: string;
  /** Undefined for the start of a page. */
  readonly anchor: string | undefined;
  /** The title of the page, and the heading of the section. */
  readonly title: string;
  readonly excerpt: string;
};

type Entry = Omit<Match, "excerpt"> & {
  /** Paragraphs, list items, table rows and code blocks. */
  readonly passages: readonly string[];
  readonly lowerHeading: string;
  /** The name of the topic, and the title of the page. */
  readonly lowerPageName: string;
  readonly lowerText: string;
};

export type SearchIndex = readonly Entry[];

/** Later words are ignored, which bounds the time that a search takes from a node. */
const MAX_WORDS = 12;
const FILLER_WORD = /^(how|what|why|do|does|i|my|an?|the|to|of|in|into|from|for|with)$/;
const EXCERPT_LENGTH = 160;
const EXCERPT_LEAD = 50;
const POINTS = { heading: 4, title: 2, phrase: 4 } as const;

/** These topics mention every subject and explain none, so their matches come last. */
const OVERVIEWS: readonly string[] = [CONTENTS, "changelog"];

export async function buildIndex(topics: readonly Topic[]): Promise<SearchIndex> {
  const entries: Entry[] = [];
  // The search reads one page at a time, so that a node does its other work in between.
  for (const topic of topics) {
    const page = await readPage(topic);
    for (const { heading, depth, anchor, blocks } of page.sections) {
      const title = depth === 1 ? heading : `${page.title}: ${heading}`;
      const passages = blocks.flatMap(passagesOf);
      entries.push({
        topic: topic.name,
        anchor: depth === 1 ? undefined : anchor,
        title,
        passages,
        lowerHeading: heading.toLowerCase(),
        lowerPageName: `${topic.name} ${page.title}`.toLowerCase(),
        lowerText: [heading, ...passages].join("\n").toLowerCase(),
      });
    }
  }
  return entries;
}

function passagesOf(block: MarkedToken): string[] {
  if (block.type === "list") {
    return block.items.flatMap(({ tokens }) => asBuiltIn(tokens).flatMap(passagesOf));
  }
  if (block.type === "table") {
    return [...block.rows, block.header]
      .map((row) => row.map(({ tokens }) => toPlainText(tokens)).filter(Boolean).join(" | "));
  }
  return [toPlainText([block]).replace(/\s+/g, " ")];
}

/** Returns the best match first. Letter case, the `s` of a plural and the ending `ing` are ignored. */
export function search(index: SearchIndex, query: string): Match[] {
  const words = toWords(query);
  if (words.length === 0) return [];
  const stems = words.map((word) => word.replace(/(?<=\w{3}[^s])s$|(?<=\w{4})ing$/, ""));
  return index
    .filter((entry) => isMatch(entry, stems))
    .map((entry) => ({ entry, score: scoreOf(entry, stems, words.join(" ")) }))
    .sort((a, b) => b.score - a.score)
    .map(({ entry: { topic, anchor, title, passages } }) => {
      return { topic, anchor, title, excerpt: excerptOf(passages, stems) };
    });
}

/** Leaves out quotes, and the words that only make a sentence, unless the query has no others. */
function toWords(query: string): string[] {
  const all = query.toLowerCase().split(/[\s"“”]+|\?$/).filter(Boolean);
  const telling = all.filter((word) => !FILLER_WORD.test(word));
  return (telling.length > 0 ? telling : all).slice(0, MAX_WORDS);
}

/** The name of the page can supply some of the words, as in "kafka errors", but not all. */
function isMatch({ lowerText, lowerPageName }: Entry, stems: readonly string[]): boolean {
  const missing = stems.filter((stem) => !lowerText.includes(stem));
  return missing.length < stems.length && missing.every((stem) => lowerPageName.includes(stem));
}

function scoreOf(entry: Entry, stems: readonly string[], phrase: string): number {
  if (OVERVIEWS.includes(entry.topic)) return 0;
  let score = stems.length > 1 && entry.lowerText.includes(phrase) ? POINTS.phrase : 0;
  for (const stem of stems) {
    if (entry.lowerHeading.includes(stem)) score += POINTS.heading;
    if (entry.lowerPageName.includes(stem)) score += POINTS.title;
    score += Math.log(entry.lowerText.split(stem).length);
  }
  return score;
}

/** Returns the text around the first word, from the passage that has the most words. */
function excerptOf(passages: readonly string[], stems: readonly string[]): string {
  const [best] = passages.map((text) => {
    const lower = text.toLowerCase();
    return { text, positions: stems.map((stem) => lower.indexOf(stem)).filter((at) => at >= 0) };
  }).sort((a, b) => b.positions.length - a.positions.length);
  if (best === undefined) return "";
  const { text, positions: [at = 0] } = best;
  const isNearStart = text.length <= EXCERPT_LENGTH || at < EXCERPT_LENGTH - EXCERPT_LEAD;
  const rest = isNearStart ? text : `… ${text.slice(text.lastIndexOf(" ", at - EXCERPT_LEAD) + 1)}`;
  if (rest.length <= EXCERPT_LENGTH) return rest;
  return `${rest.slice(0, EXCERPT_LENGTH).replace(/ \S*$/, "")} …`;
}
