import type { CellNotation, FieldType } from "../../model/record/mod.ts";
import { daysOf } from "../../model/values/mod.ts";
import type { Reading, ToJson } from "./reading.ts";

export type DateOrder = "dmy" | "mdy";

type Form = "date" | "time" | "local" | "zoned";
type Moment = { readonly form: Form; readonly iso: string; readonly fractionDigits: number };

const DATES = {
  ymd: /^(?<year>\d{4})([-/.])(?<month>\d\d?)\2(?<day>\d\d?)(?:(?:T|,? )(?<rest>.+))?$/,
  dmy: /^(?<day>\d\d?)([-/.])(?<month>\d\d?)\2(?<year>\d{4})(?:,? (?<rest>.+))?$/,
  mdy: /^(?<month>\d\d?)([-/.])(?<day>\d\d?)\2(?<year>\d{4})(?:,? (?<rest>.+))?$/,
};
const DAY_AND_NAME =
  /^(?<day>\d\d?)[ -](?<month>[a-z]{3,9})[ -](?<year>\d{4})(?:,? (?<rest>.+))?$/i;
const NAME_AND_DAY = /^(?<month>[a-z]{3,9}) (?<day>\d\d?),? (?<year>\d{4})(?:,? (?<rest>.+))?$/i;
const MONTHS =
  "january february march april may june july august september october november december".split(
    " ",
  );
const CLOCK =
  /^(\d\d?):([0-5]\d)(?::([0-5]\d)(?:\.(\d{1,9}))?)?(?:[ \u202f]?([AP])M)?(?: ?(Z|UTC)| ?([+-](?:0\d|1[0-5]))(?::?([0-5]\d))?)?$/i;
/** A timestamp as PostgreSQL writes it. */
const SHORT_OFFSET = /^\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:\.\d+)?[+-]\d\d$/;
/** `2024.1.5` is a version. */
const VERSION = /^\d{4}\.(\d\.\d+|\d+\.\d)$/;
/** Months, and the days that they have in every year. */
const DAYS = [
  ["0?[1-9]|1[0-2]", String.raw`0?[1-9]|1\d|2[0-8]`],
  ["0?[13-9]|1[0-2]", "29|30"],
  ["0?[13578]|1[02]", "31"],
] as const;

/** Dates, times of day or timestamps, with one order of year, month and day. */
export class TimeReading implements Reading {
  readonly family = "time";
  readonly #forms = new Set<Form>();
  #precision = 6;
  /** Whether all values are written as in JSON, except for a space before the time. */
  #isIso = true;

  /** `widensDates`: a date among timestamps is one at midnight, as in a workbook. */
  constructor(readonly order: DateOrder | "ymd", private readonly widensDates = false) {}

  get isIso(): boolean {
    return this.#isIso;
  }

  toJson(text: string): string | undefined {
    const moment = this.#parse(text);
    return moment && `"${moment.iso}"`;
  }

  add(text: string): boolean {
    const moment = this.#parse(text);
    if (moment === undefined) return false;
    this.#forms.add(moment.form);
    if (moment.fractionDigits > 6) this.#precision = 9;
    this.#isIso &&= moment.iso === text.replace(" ", "T");
    return this.#form !== undefined;
  }

  get type(): FieldType | undefined {
    const form = this.#form;
    const precision = this.#precision;
    if (form === undefined) return undefined;
    if (form === "date") return { kind: "date" };
    if (form === "time") return { kind: "time", precision };
    return { kind: "timestamp", hasZone: form === "zoned", precision };
  }

  get pattern(): string {
    const form = this.#form;
    const isIso = this.#isIso;
    const sixty = String.raw`\x3a[0-5]\d`;
    const seconds = String.raw`${sixty}(?:\.\d{1,${this.#precision}})?`;
    const hour = String.raw`(?:[01]\d|2[0-3])`;
    const clock = isIso ? `${hour}${sixty}${seconds}` : `(?:${hour}${sixty}(?:${seconds})?|` +
      `(?:0?[1-9]|1[0-2])${sixty}(?:${seconds})? [AP]M|\\d${sixty}${seconds})`;
    if (form === "time") return clock;
    if (form === "date") return this.#datePattern;
    const minutes = isIso ? sixty : String.raw`(?:(?:\x3a)?[0-5]\d)?`;
    const zone = form === "zoned" ? String.raw`(?:Z|[+-](?:0\d|1[0-5])${minutes})` : "";
    return `${this.#datePattern}${this.order === "ymd" ? "[T ]" : " "}${clock}${zone}`;
  }

  get plainToJson(): ToJson {
    if (!this.#isIso) {
      return (text) =>
        SHORT_OFFSET.test(text)
          ? `"${text.slice(0, 10)}T${text.slice(11)}:00"`
          : this.toJson(text) as string;
    }
    return (text) => text[10] === " " ? `"${text.slice(0, 10)}T${text.slice(11)}"` : `"${text}"`;
  }

  get notation(): CellNotation {
    const form = this.#form;
    if (form === "date" || form === "time") return this.#isIso ? "string" : "other";
    return this.order === "ymd" ? "timestamp" : "other";
  }

  get #form(): Form | undefined {
    const forms = this.#forms;
    if (forms.size === 1) return forms.values().next().value;
    const isWidened = this.widensDates && forms.size === 2 && forms.has("date");
    return isWidened && forms.has("local") ? "local" : undefined;
  }

  get #datePattern(): string {
    const { order } = this;
    const year = String.raw`[1-9]\d{3}`;
    const separators = this.#isIso ? ["-"] : order === "ymd" ? ["-", "/"] : ["-", "/", "\\."];
    const dates = separators.map((separator) => {
      const days = DAYS.map(([month, day]) =>
        order === "dmy"
          ? `(?:${day})${separator}(?:${month})`
          : `(?:${month})${separator}(?:${day})`
      ).join("|");
      return order === "ymd" ? `${year}${separator}(?:${days})` : `(?:${days})${separator}${year}`;
    }).join("|");
    return `(?:${this.#isIso ? dates.replaceAll("0?", "0") : dates})`;
  }

  #parse(text: string): Moment | undefined {
    const parts = DATES[this.order].exec(text)?.groups ??
      (this.order === "ymd" ? splitNamed(text) : undefined);
    if (parts === undefined) {
      // `3:16` can be a score or a verse.
      const clock = this.order === "ymd" && !/^\d:\d\d$/.test(text) ? parseClock(text) : undefined;
      return clock?.form === "local" ? { ...clock, form: "time" } : undefined;
    }
    const { year = "", month = "", day = "", rest } = parts;
    if (year === "0000" || VERSION.test(text)) return undefined;
    if (daysOf(Number(year), Number(month), Number(day)) === undefined) return undefined;
    const iso = `${year}-${month.padStart(2, "0")}-${day.padStart(2, "0")}`;
    if (rest === undefined) return { form: "date", iso, fractionDigits: 0 };
    const clock = parseClock(rest);
    return clock && { ...clock, iso: `${iso}T${clock.iso}` };
  }
}

/** For a date with the English name of its month. */
function splitNamed(text: string): Record<string, string> | undefined {
  const parts = (DAY_AND_NAME.exec(text) ?? NAME_AND_DAY.exec(text))?.groups;
  const name = parts?.month?.toLowerCase() ?? "";
  const index = MONTHS.findIndex((month) => month.startsWith(name));
  return parts && index >= 0 ? { ...parts, month: `${index + 1}` } : undefined;
}

function parseClock(text: string): Moment | undefined {
  const match = CLOCK.exec(text);
  if (match === null) return undefined;
  const [, given, minutes, seconds = "00", fraction = "", half, utc, offset, rest = "00"] = match;
  let hours = Number(given);
  if (half === undefined ? hours > 23 : hours < 1 || hours > 12) return undefined;
  if (half !== undefined) hours = hours % 12 + (half.toUpperCase() === "P" ? 12 : 0);
  const zone = utc !== undefined ? "Z" : offset === undefined ? "" : `${offset}:${rest}`;
  const time = `${`${hours}`.padStart(2, "0")}:${minutes}:${seconds}${fraction && `.${fraction}`}`;
  return { form: zone ? "zoned" : "local", iso: time + zone, fractionDigits: fraction.length };
}
