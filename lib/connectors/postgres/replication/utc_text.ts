const WITH_OFFSET =
  /^(\d{4,})-(\d\d)-(\d\d) (\d\d):(\d\d):(\d\d)(\.\d+)?([+-])(\d\d)(?::(\d\d))?(?::(\d\d))?( BC)?$/;
/** The calendar repeats after so many years. `Date` lacks some of those that PostgreSQL has. */
const CYCLE_YEARS = 400;

/** The text of a `timestamptz` as a session in UTC writes it. */
export function toUtcText(text: string): string {
  const match = WITH_OFFSET.exec(text);
  if (match === null) return text;
  const part = (index: number): number => Number(match[index] ?? 0);
  const offsetSeconds = (match[8] === "-" ? -1 : 1) * (3_600 * part(9) + 60 * part(10) + part(11));
  const givenYear = match[12] === undefined ? part(1) : 1 - part(1);
  const shift = Math.floor(givenYear / CYCLE_YEARS) * CYCLE_YEARS - 2_000;
  const utc = new Date(
    Date.UTC(givenYear - shift, part(2) - 1, part(3), part(4), part(5), part(6) - offsetSeconds),
  );
  const year = utc.getUTCFullYear() + shift;
  const rest = utc.toISOString().slice(4, 19).replace("T", " ");
  return `${String(year > 0 ? year : 1 - year).padStart(4, "0")}${rest}${match[7] ?? ""}+00${
    year > 0 ? "" : " BC"
  }`;
}
