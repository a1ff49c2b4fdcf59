/** PostgreSQL moves a local time that the clocks skip by an hour, onto another one that exists. */

const LOCAL_TIME = /^"(\d{4}-\d\d-\d\d)[T ]((?:[01]\d|2[0-3]):[0-5]\d(?::[0-5]\d)?)(?:\.\d+)?"$/;
const MAX_DAYS = 10_000;

/** By zone and day: whether the day has at least 24 hours. */
const IS_REGULAR = new Map<string, boolean>();

/** Takes JSON. False for a zone that only PostgreSQL knows. */
export function isSkippedIn(zone: string, json: string): boolean {
  const [, day, clock] = LOCAL_TIME.exec(json) ?? [];
  if (day === undefined || isRegular(zone, day)) return false;
  const time = Temporal.PlainDateTime.from(`${day}T${clock}`);
  return !time.toZonedDateTime(zone).toPlainDateTime().equals(time);
}

function isRegular(zone: string, day: string): boolean {
  const key = `${zone} ${day}`;
  if (IS_REGULAR.size > MAX_DAYS) IS_REGULAR.clear();
  if (!IS_REGULAR.has(key)) IS_REGULAR.set(key, hoursIn(zone, day) >= 24);
  return IS_REGULAR.get(key) as boolean;
}

function hoursIn(zone: string, day: string): number {
  try {
    return Temporal.PlainDate.from(day).toZonedDateTime(zone).hoursInDay;
  } catch {
    // The server judges the zone and the day.
    return 24;
  }
}
