/** Renders a page of the manual. HTML within its Markdown is shown as text. */
import { Parser, Renderer, type Tokens } from "marked";
import { fileNameOf, type Page, resolveLink, type Topic } from "../../manual/mod.ts";
import { addressOf, codeBlock, type Content, escapeHtml, link, list } from "./html.ts";

export function renderPage(root: string, { topic, title, sections }: Page): Content {
  const parser = new Parser({ renderer: new PageRenderer(root, topic) });
  const html = sections.map(({ heading, depth, anchor, blocks }) =>
    `<h${depth} id="${anchor}">${escapeHtml(heading)}</h${depth}>\n${parser.parse([...blocks])}`
  ).join("\n");
  const links = sections.slice(1).map(({ heading, depth, anchor }) =>
    `<a href="#${anchor}" data-depth="${depth}">${escapeHtml(heading)}</a>`
  );
  const outline = links.length === 0 ? "" : `<nav aria-label="On this page">${list(links)}</nav>`;
  return { title, html, outline };
}

class PageRenderer extends Renderer {
  constructor(private readonly root: string, private readonly topic: Topic) {
    super();
  }

  override html({ text }: Tokens.HTML | Tokens.Tag): string {
    return escapeHtml(text);
  }

  /** The library would not escape the text that follows a tag such as `<code>`. */
  override text(token: Tokens.Text | Tokens.Escape): string {
    return "tokens" in token && token.tokens ? super.text(token) : escapeHtml(token.text);
  }

  override code(token: Tokens.Code): string {
    const name = fileNameOf(token);
    const caption = name === undefined ? "" : `<figcaption>${escapeHtml(name)}</figcaption>`;
    return `<figure>${caption}${codeBlock(token.text)}</figure>`;
  }

  override table(token: Tokens.Table): string {
    return `<div class="scroll" tabindex="0">${super.table(token)}</div>`;
  }

  override image({ href, text }: Tokens.Image): string {
    const target = resolveLink(this.topic, href);
    if (target.kind !== "picture") return escapeHtml(text);
    const address = addressOf(this.root, target.path);
    return link(address, `<img src="${escapeHtml(address)}" alt="${escapeHtml(text)}">`);
  }

  override link({ raw, href, tokens }: Tokens.Link): string {
    const html = this.parser.parseInline(tokens);
    // A bare URL is an example, such as the default address of a node.
    if (!raw.startsWith("[")) return html;
    const target = resolveLink(this.topic, href);
    switch (target.kind) {
      case "topic":
        return link(addressOf(this.root, target.name, target.anchor), html);
      case "example":
      case "picture":
        return link(addressOf(this.root, target.path), html);
      case "website":
        return link(target.url, html);
      case "source":
        return `${html} (<code>${escapeHtml(target.path)}</code> in the repository)`;
    }
  }
}
