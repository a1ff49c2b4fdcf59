/** The rule for an entry of `exclude` that leaves nothing out. Pure. */
import { closestMatch } from "../base/config/mod.ts";
import { nearlyMatches } from "./similar_names.ts";

/**
 * Returns why such an entry is refused, or undefined for a pattern that can be meant for later tables. `read` has the
 * names that are not left out.
 */
export function whyExclusionFails(
  entry: string,
  read: readonly string[],
  noun: "table" | "sheet",
): string | undefined {
  const name = noun === "table" ? entry.slice(entry.lastIndexOf(".") + 1) : entry;
  const isPattern = (noun === "table" ? /\*/ : /[*?]/).test(entry);
  const similar = read.find((it) => name !== "*" && nearlyMatches(name, it));
  if (isPattern) {
    return similar &&
      `${entry} matches no ${noun}, but ${similar} is similar; correct it, or remove it`;
  }
  const hint = similar ?? closestMatch(name, read);
  const remedy = hint === undefined
    ? `correct it, or write ${entry}* for a ${noun} that can be missing`
    : `did you mean ${hint}?`;
  return `${entry} matches no ${noun}; ${remedy}`;
}
