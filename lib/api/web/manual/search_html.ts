import type { Match } from "../../manual/mod.ts";
import { addressOf, type Content, escapeHtml, link, list } from "./html.ts";

const SHOWN_MATCHES = 50;

export function renderMatches(root: string, query: string, matches: readonly Match[]): Content {
  const items = matches.slice(0, SHOWN_MATCHES).map(({ topic, anchor, title, excerpt }) =>
    `${link(addressOf(root, topic, anchor), escapeHtml(title))}<br>${escapeHtml(excerpt)}`
  );
  const html = `<h1>Search</h1>
<p>${summarize(matches.length, `“${escapeHtml(query)}”`)}</p>
<div class="matches">${list(items)}</div>`;
  return { title: `Search for ${query}`, html, query };
}

function summarize(count: number, query: string): string {
  if (count === 0) return `No section has ${query}. Try fewer or other words.`;
  if (count === 1) return `One section has ${query}.`;
  const note = count > SHOWN_MATCHES ? ` These are the best ${SHOWN_MATCHES}.` : "";
  return `${count} sections have ${query}.${note}`;
}
