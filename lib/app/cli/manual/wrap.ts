/** Breaks text into lines. */

const NO_BREAK_SPACE = "\u00a0";

/** Marks text that stays on one line if it fits, such as a command to copy. */
export function keepTogether(text: string): string {
  return text.replaceAll(" ", NO_BREAK_SPACE);
}

/** Returns at least one line. A line exceeds `width` only if a single word does. */
export function wrap(text: string, width: number): string[] {
  const words = text.split(/[ \n]+/)
    .flatMap((word) => word.length > width ? word.split(NO_BREAK_SPACE) : word);
  const lines: string[] = [];
  let line = "";
  for (const word of words) {
    if (line === "") line = word;
    else if (line.length + 1 + word.length <= width) line += ` ${word}`;
    else {
      lines.push(line);
      line = word;
    }
  }
  return [...lines, line].map((it) => it.replaceAll(NO_BREAK_SPACE, " "));
}

/** Puts `prefix` before the first line, and indents the others as far. */
export function indent(prefix: string, lines: readonly string[]): string[] {
  return lines.map((line, i) => `${i === 0 ? prefix : " ".repeat(prefix.length)}${line}`.trimEnd());
}
