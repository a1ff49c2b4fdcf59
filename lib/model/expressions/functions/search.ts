/** Finds a string within another. The searches of V8 can take the product of both lengths. */

/** Comparisons that V8 may need at worst. */
const NATIVE_COMPARISONS = 20_000_000;
const NATIVE_PART_UNITS = 32;

export function findFirst(text: string, part: string, from = 0): number {
  return isCheap(text, part) ? text.indexOf(part, from) : scan(text, part, from, "first");
}

export function findLast(text: string, part: string, from = text.length): number {
  if (isCheap(text, part)) return text.lastIndexOf(part, from);
  return scan(text.slice(0, from + part.length), part, 0, "last");
}

export function splitAt(text: string, separator: string): string[] {
  if (isCheap(text, separator)) return text.split(separator);
  const parts: string[] = [];
  for (let start = 0;;) {
    const end = scan(text, separator, start, "first");
    if (end < 0) return [...parts, text.slice(start)];
    parts.push(text.slice(start, end));
    start = end + separator.length;
  }
}

function isCheap(text: string, part: string): boolean {
  return part.length <= NATIVE_PART_UNITS || text.length * part.length <= NATIVE_COMPARISONS;
}

/** The algorithm of Knuth, Morris and Pratt. `part` is not empty. */
export function scan(text: string, part: string, from: number, wanted: "first" | "last"): number {
  const borders = new Uint32Array(part.length + 1);
  const extend = (matched: number, unit: number): number => {
    let length = matched;
    while (length > 0 && part.charCodeAt(length) !== unit) length = borders[length] as number;
    return part.charCodeAt(length) === unit ? length + 1 : 0;
  };
  for (let i = 1; i < part.length; i++) {
    borders[i + 1] = extend(borders[i] as number, part.charCodeAt(i));
  }
  let found = -1;
  let matched = 0;
  for (let i = from; i < text.length; i++) {
    matched = extend(matched, text.charCodeAt(i));
    if (matched < part.length) continue;
    found = i + 1 - part.length;
    if (wanted === "first") break;
  }
  return found;
}
