/** Formats the sections of a page as text. */
import type { MarkedToken, Token, Tokens } from "marked";
import {
  asBuiltIn,
  fileNameOf,
  resolveLink,
  type Section,
  type Topic,
} from "../../../api/manual/mod.ts";
import { layOutTable, separate } from "./text_table.ts";
import { indent, keepTogether, wrap } from "./wrap.ts";

export type TextStyle = { readonly width: number; readonly hasBold: boolean };

const RULE_WIDTH = 40;
/** Longer inline code may be broken at its spaces. */
const SHORT_CODE_LENGTH = 28;

/** Returns the arguments that print a page, one of its sections, or an example. */
export function helpCommand(name: string, anchor?: string): string {
  return anchor === undefined ? `help ${name}` : `help ${name} ${anchor}`;
}

export function bold(text: string, { hasBold }: TextStyle): string {
  return hasBold ? `\x1b[1m${text}\x1b[0m` : text;
}

export function formatSections(
  topic: Topic,
  sections: readonly Section[],
  style: TextStyle,
): string[] {
  return separate(sections.flatMap(({ heading, depth, blocks }) => [
    [bold(`${"#".repeat(depth)} ${heading}`, style)],
    ...blocks.map((block) => formatBlock(topic, block, style.width)),
  ]));
}

function formatBlock(topic: Topic, block: MarkedToken, width: number): string[] {
  if (block.type === "space") return [];
  if (block.type === "code") return formatCode(block);
  if (block.type === "list") return formatList(topic, block, width);
  if (block.type === "table") {
    const formatCells = (cells: readonly Tokens.TableCell[]): string[] =>
      cells.map(({ tokens }) => formatInline(topic, tokens));
    return layOutTable(formatCells(block.header), block.rows.map(formatCells), width);
  }
  return wrap(formatInline(topic, [block]), width);
}

/** Code is neither wrapped nor indented, so that it can be pasted into a file. */
function formatCode(code: Tokens.Code): string[] {
  const name = fileNameOf(code);
  const caption = name === undefined ? "" : `─ ${name} `;
  return [
    `┌${caption}`.padEnd(RULE_WIDTH, "─"),
    ...code.text.split("\n"),
    "└".padEnd(RULE_WIDTH, "─"),
  ];
}

function formatList(topic: Topic, list: Tokens.List, width: number): string[] {
  return list.items.flatMap(({ tokens }, i) => {
    const marker = list.ordered ? `${Number(list.start) + i}. ` : "- ";
    const lines = asBuiltIn(tokens).flatMap((it) => formatBlock(topic, it, width - marker.length));
    return indent(marker, lines);
  });
}

function formatInline(topic: Topic, tokens: readonly Token[]): string {
  return asBuiltIn(tokens).map((token) => {
    if (token.type === "link") return formatLink(topic, token);
    if (token.type === "image") return `[Picture in the web page's manual: ${token.text}]`;
    if (token.type === "codespan") {
      return `\`${token.text.length > SHORT_CODE_LENGTH ? token.text : keepTogether(token.text)}\``;
    }
    if ("tokens" in token && token.tokens !== undefined) return formatInline(topic, token.tokens);
    return "text" in token ? token.text : " ";
  }).join("");
}

function formatLink(topic: Topic, link: Tokens.Link): string {
  // The library also makes links of bare URLs and of `user@host`.
  if (!link.raw.startsWith("[")) return link.text;
  const text = formatInline(topic, link.tokens);
  const target = resolveLink(topic, link.href);
  switch (target.kind) {
    case "topic":
      return `${text} (${keepTogether(helpCommand(target.name, target.anchor))})`;
    case "example":
      return `${text} (${keepTogether(helpCommand(target.path))})`;
    case "website":
      return `${text} (${target.url})`;
    case "picture":
    case "source":
      return `${text} (${target.path} in the repository)`;
  }
}
