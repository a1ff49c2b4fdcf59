/** SQLite compares times as text, so a copy must keep how they are written. */

/** `iso`: a time or timestamp with seconds. `sample`: another value of its column. */
export function inNotationOf(sample: string, iso: string): string {
  if (!sample.includes(":")) return iso.replace(/T.*/, "");
  const text = sample.includes(" ") ? iso.replace("T", " ") : iso;
  return /:\d\d:/.test(sample) ? text : text.replace(/(:\d\d):00/, "$1");
}
