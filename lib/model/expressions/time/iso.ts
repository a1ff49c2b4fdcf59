import { OFFSET, type TimeParts } from "./directives.ts";

const ISO = new RegExp(
  String.raw`^(\d{4})-(\d\d)-(\d\d)(?:[T ](?=[01]|2[0-3]|24[:0.]*(?![\d:.]))(\d\d):([0-5]\d)` +
    String.raw`(?::([0-5]\d)(?:[.,](\d+))?)?\s*(${OFFSET})?)?$`,
  "i",
);

/** Undefined if the text is not in ISO 8601. */
export function readIso(text: string): TimeParts | undefined {
  const match = ISO.exec(text);
  if (match === null) return undefined;
  const [, year, month, day, hour = 0, minute = 0, second = 0, fraction = "", offset] = match;
  return {
    year: Number(year),
    month: Number(month),
    day: Number(day),
    hour: Number(hour),
    minute: Number(minute),
    second: Number(second),
    fraction,
    ...(offset !== undefined && { offset }),
  };
}
