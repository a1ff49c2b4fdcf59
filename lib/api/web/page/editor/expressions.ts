/** What can be written in an expression. */
import type { Output } from "../../../http/api/contract.ts";

export type ExpressionWords = Output<"GET /api/manifests/expressions">;

export type Suggestion = {
  readonly label: string;
  /** Replaces the word at the cursor. */
  readonly apply: string;
  readonly info: string;
};

const PAYLOAD_FIELD = /\brecord\.json(?:\.[a-z_]\w*\b(?!\())+/gi;

/** `path` leads from the root of a manifest to a value. */
export function holdsExpression(
  { options }: ExpressionWords,
  path: readonly (string | number)[],
): boolean {
  const keys = path.filter((key) => typeof key === "string");
  return options.map((option) => option.split(".")).some((parts) =>
    parts.every((part, i) => part === "*" || part === keys.at(i - parts.length))
  );
}

/** The fields of the payload are those of `words`, and those that `text` uses elsewhere. */
export function suggestInExpression(
  { fields, functions }: ExpressionWords,
  word: string,
  text: string,
): Suggestion[] {
  const owner = word.slice(0, word.lastIndexOf(".") + 1);
  const isValue = /^\.$|^record\.(?!json\.$)\w+\./.test(owner);
  const calls = functions.filter(({ is_method }) => is_method === isValue)
    .map(({ name, usage, description }) => {
      const label = isValue ? owner + name : name;
      return { label, apply: `${label}(`, info: `${usage}: ${description.replaceAll("`", "")}` };
    });
  const known = new Set([...fields, ...text.match(PAYLOAD_FIELD) ?? []]);
  return [...[...known].map((label) => ({ label, apply: label, info: "" })), ...calls];
}
