/** Days since 1970 in the Gregorian calendar, also before its introduction. The year 0 is 1 BC. */

/** Of a common year: the days before each month, and before the next year. */
const DAYS_BEFORE = [0, 31, 59, 90, 120, 151, 181, 212, 243, 273, 304, 334, 365];
const MEAN_YEAR_DAYS = 365.2425;

/** Undefined if there is no such day. */
export function daysOf(year: number, month: number, day: number): number | undefined {
  const before = daysBefore(year, month);
  const exists = day >= 1 && day <= daysBefore(year, month + 1) - before;
  return exists ? startOf(year) + before + day - 1 : undefined;
}

/** A year outside 0 to 9999 has a sign and six digits, as in ISO 8601. */
export function dateOf(days: number): string {
  // The estimate is at most one year off.
  let year = 1_971 + Math.floor(days / MEAN_YEAR_DAYS);
  for (let i = 0; i < 2 && startOf(year) > days; i++) year--;
  const ofYear = days - startOf(year);
  let month = 12;
  while (month > 1 && daysBefore(year, month) > ofYear) month--;
  const day = ofYear - daysBefore(year, month) + 1;
  const sign = year < 0 ? "-" : year > 9_999 ? "+" : "";
  const digits = `${Math.abs(year)}`.padStart(sign === "" ? 4 : 6, "0");
  return `${sign}${digits}-${month < 10 ? "0" : ""}${month}-${day < 10 ? "0" : ""}${day}`;
}

function startOf(year: number): number {
  return 365 * (year - 1_970) + leapDaysBefore(year) - leapDaysBefore(1_970);
}

function leapDaysBefore(year: number): number {
  return Math.ceil(year / 4) - Math.ceil(year / 100) + Math.ceil(year / 400);
}

/** NaN if there is no such month. */
function daysBefore(year: number, month: number): number {
  const isLeap = year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0);
  return (DAYS_BEFORE[month - 1] ?? NaN) + (isLeap && month > 2 ? 1 : 0);
}
