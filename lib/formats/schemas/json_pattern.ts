/** The patterns of JSON Schemas, which are often written for Java or for JavaScript without its flag `u`. */

const ANCHORS: Readonly<Record<string, string>> = { A: "^", z: "$", Z: "$" };
/** Without the flag `u`, these would silently mean letters. */
const MISREAD = /\\(?![bBcdDfknrsStuvwWx])[a-zA-Z]|\\[ux]\{/;

/** Throws SyntaxError. */
export function compilePattern(pattern: string): RegExp {
  const [start = "", flags = ""] = /^\(\?([ims]+)\)/.exec(pattern) ?? [];
  const source = pattern.slice(start.length).replaceAll(
    /\\([ -~])/g,
    (escape: string, char: string) =>
      /[a-z\d]/i.test(char) ? ANCHORS[char] ?? escape : `\\x${char.charCodeAt(0).toString(16)}`,
  );
  try {
    return new RegExp(source, `${flags}u`);
  } catch (error) {
    if (MISREAD.test(source)) throw error;
    return new RegExp(source, flags);
  }
}
