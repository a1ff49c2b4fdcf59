/** Helpers for the tokens of the Markdown library. */
import type { MarkedToken, Token, Tokens } from "marked";

/** The type `Token` also covers the tokens of extensions, and the manual uses none. */
export function asBuiltIn(tokens: readonly Token[]): readonly MarkedToken[] {
  return tokens as readonly MarkedToken[];
}

/** Returns the text of inline tokens without markup. */
export function toPlainText(tokens: readonly Token[]): string {
  return asBuiltIn(tokens).map((token) => {
    if ("tokens" in token && token.tokens !== undefined) return toPlainText(token.tokens);
    return "text" in token ? token.text.replaceAll("\n", " ") : " ";
  }).join("");
}

/** Returns the name under which the reader saves a code block, if it has one. */
export function fileNameOf({ lang = "" }: Tokens.Code): string | undefined {
  return /\bfile=(\S+)/.exec(lang)?.[1];
}
