/** Characters that look like a space or like nothing, as in text from a web page. YAML takes them for letters. */
import { formatManifestError, type ManifestError } from "./manifest_error.ts";

const INVISIBLE = /(?! )[\p{Z}\p{Cf}\u0085]/gu;
const ZERO_WIDTH = /\p{Cf}/u;
const QUOTED_OR_COMMENT = /"(?:[^"\\]|\\.)*"|'[^']*'|(?<=^| )#.*/gs;
/** As `readYaml` counts lines. */
const LINE_BREAK = /\r{0,2}\n|\r/;
const BYTE_ORDER_MARK = /^\ufeff/;

const NAMES: ReadonlyMap<string, string> = new Map([
  ["\u00a0", "a no-break space"],
  ["\u00ad", "a soft hyphen"],
  ["\u200b", "a zero-width space"],
  ["\u2028", "a line separator"],
  ["\u202f", "a narrow no-break space"],
  ["\u3000", "an ideographic space"],
  ["\ufeff", "a byte order mark"],
]);

/** The first invisible character of a line. */
type Place = {
  readonly line: number;
  readonly column: number;
  readonly character: string;
  /** In quotes or a comment, it cannot cause an error on another line. */
  readonly isEnclosed: boolean;
};

/** Returns the text as it looks. */
export function withoutInvisible(content: string): string {
  return content.replaceAll(INVISIBLE, (it) => ZERO_WIDTH.test(it) ? "" : " ");
}

/**
 * Replaces the errors that invisible characters cause by errors that name those. Such a character is valid in a value,
 * so it is blamed only for an error that is not among the `remaining` ones of the files `withoutInvisible`.
 */
export function blameInvisible(
  contents: ReadonlyMap<string, string>,
  errors: readonly ManifestError[],
  remaining: readonly ManifestError[],
): ManifestError[] {
  const unrelated = new Set(remaining.map(formatManifestError));
  return [...Map.groupBy(errors, ({ file }) => file)].flatMap(([file, ofFile]) => {
    const content = (contents.get(file) ?? "").replace(BYTE_ORDER_MARK, "");
    const places = findPlaces(content);
    const count = content.match(INVISIBLE)?.length ?? 0;
    return ofFile.map((error) => {
      const isCaused = !unrelated.has(formatManifestError(error));
      const place = isCaused ? findNearest(places, error.line) : undefined;
      if (place === undefined) return error;
      return { file, line: place.line, path: "", message: describe(place, count) };
    });
  });
}

function findPlaces(content: string): Place[] {
  return content.split(LINE_BREAK).flatMap((text, i) => {
    const first = text.search(INVISIBLE);
    if (first < 0) return [];
    const bare = text.replaceAll(QUOTED_OR_COMMENT, (it) => " ".repeat(it.length))
      .search(INVISIBLE);
    const at = bare < 0 ? first : bare;
    return {
      line: i + 1,
      column: Array.from(text.slice(0, at)).length + 1,
      character: String.fromCodePoint(text.codePointAt(at) ?? 0),
      isEnclosed: bare < 0,
    };
  });
}

/** Wrong indentation also causes errors on the lines around it. */
function findNearest(places: readonly Place[], line: number): Place | undefined {
  let nearest: Place | undefined;
  for (const place of places) {
    if (place.line === line) return place;
    if (place.isEnclosed) continue;
    const isNearer = nearest === undefined ||
      Math.abs(place.line - line) <= Math.abs(nearest.line - line);
    if (!isNearer) break;
    nearest = place;
  }
  return nearest;
}

function describe({ column, character }: Place, count: number): string {
  const isZeroWidth = ZERO_WIDTH.test(character);
  const name = NAMES.get(character) ?? (isZeroWidth ? "an invisible character" : "a Unicode space");
  const code = (character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, "0");
  const remedy = isZeroWidth ? "remove it" : "replace it with a plain space";
  const others = count > 1 ? `; the file has ${count} such characters` : "";
  return `column ${column} has ${name} (U+${code}); ${remedy}${others}`;
}
