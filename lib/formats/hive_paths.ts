/** Columns as folders, such as `country=DE/year=2025/`. Hive, Spark, DuckDB and pyarrow share this layout. */

export const NULL_FOLDER = "__HIVE_DEFAULT_PARTITION__";

/** The entry in the footer of a Parquet file that has the types of the columns in its path. */
export const PATH_TYPES_KEY = "conveyor.partitions";

const COLUMN_FOLDER = /(?<=^|\/)([^/=]+)=([^/]*)(?=\/)/g;
/** Spark decodes each escape as one character, so only ASCII is escaped. */
const ESCAPED = /[^\w.~\u0080-\uffff-]/g;

/** With a slash at its end. */
export function toFolder(name: string, value: string | null, escapesLastDot = false): string {
  if (value === null) return `${name}=${NULL_FOLDER}/`;
  // DuckDB takes this word for null, unless it has an escape.
  const escaped = value.replace(/^null$/i.test(value) ? /^./ : ESCAPED, escape);
  return `${name}=${escapesLastDot ? escaped.replace(/\.$/, escape) : escaped}/`;
}

/** In the order of the path. Of two folders with one name, the inner one counts. */
export function columnsInPath(path: string): ReadonlyMap<string, string | null> {
  const columns = new Map<string, string | null>();
  if (!path.includes("=")) return columns;
  for (const [, name = "", value = ""] of path.matchAll(COLUMN_FOLDER)) {
    columns.set(unescape(name), value === NULL_FOLDER ? null : unescape(value));
  }
  return columns;
}

/** The same for all partitions of a data set. */
export function withoutValues(path: string): string {
  return path.replace(COLUMN_FOLDER, "$1=");
}

function escape(character: string): string {
  return `%${character.charCodeAt(0).toString(16).toUpperCase().padStart(2, "0")}`;
}

/** A `%` that starts no escape of UTF-8 stays, as in `100%`. */
function unescape(text: string): string {
  return text.replace(/(%[\da-f]{2})+/gi, (escapes) => {
    try {
      return decodeURIComponent(escapes);
    } catch {
      return escapes;
    }
  });
}
