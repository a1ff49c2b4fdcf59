/** The frame of the manual's documents. They have no script, and no inline style. */
import { CONTENTS } from "../../manual/mod.ts";

export type Content = {
  readonly title: string;
  readonly html: string;
  /** Links to the sections, as HTML. */
  readonly outline?: string;
  /** Text of the search field. */
  readonly query?: string;
};

export function escapeHtml(text: string): string {
  return text.replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
}

/** `root` is the relative address of the web page, which a reverse proxy can serve below a path. */
export function addressOf(root: string, name: string, anchor?: string): string {
  return `${root}manual${name === CONTENTS ? "" : `/${name}`}${anchor ? `#${anchor}` : ""}`;
}

export function link(address: string, html: string): string {
  return `<a href="${escapeHtml(address)}">${html}</a>`;
}

/** A block can scroll, so the keyboard must reach it. */
export function codeBlock(text: string): string {
  return `<pre tabindex="0"><code>${escapeHtml(text)}</code></pre>`;
}

export function list(items: readonly string[]): string {
  return `<ul>${items.map((html) => `<li>${html}</li>`).join("\n")}</ul>`;
}

export function toDocument(
  root: string,
  { title, html, outline = "", query = "" }: Content,
): string {
  return `<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>${escapeHtml(title)} · Conveyor</title>
<link rel="icon" href="${root}icon.svg">
<link rel="stylesheet" href="${root}app.css">
</head>
<body class="manual">
<a class="skip btn" href="#main">Skip to content</a>
<header class="top">
<a class="brand" href="${root}">Conveyor</a>
${link(addressOf(root, CONTENTS), "Manual")}
${link(addressOf(root, "steps"), "Steps")}
<form class="field push" role="search" action="${addressOf(root, CONTENTS)}">
<input type="search" name="search" size="28" value="${escapeHtml(query)}"
  aria-label="Search the manual" placeholder="Search the manual">
</form>
</header>
<main id="main" tabindex="-1">
<article class="panel">${html}</article>
${outline}
</main>
</body>
</html>
`;
}
