import { compilePattern, toEpochMs } from "../../model/expressions/mod.ts";
import type { FieldType } from "../../model/record/mod.ts";
import { NO_MATCH, type Reading, type ToJson } from "./reading.ts";
import { TimeReading } from "./time_reading.ts";

const MAX_CHARS = 200;

/** Dates or timestamps in the pattern of the option `dateFormat`. */
export class FormatReading implements Reading {
  readonly family = "time";
  readonly pattern: string = NO_MATCH;
  readonly plainToJson: ToJson = String;
  readonly notation = "other";
  readonly #read: ReturnType<typeof compilePattern>;
  readonly #iso = new TimeReading("ymd");

  constructor(format: string) {
    this.#read = compilePattern(format);
  }

  get type(): FieldType | undefined {
    return this.#iso.type;
  }

  toJson(text: string): string | undefined {
    const iso = this.#toIso(text);
    return iso && `"${iso}"`;
  }

  add(text: string): boolean {
    const iso = this.#toIso(text);
    return iso !== undefined && this.#iso.add(iso);
  }

  #toIso(text: string): string | undefined {
    const parts = text.length > MAX_CHARS ? undefined : this.#read(text);
    if (parts === undefined) return undefined;
    const { fraction, offset, epochMs, hour } = parts;
    // The option must have a year, so the present time plays no part.
    const date = new Date(toEpochMs(parts, undefined, 0));
    const year = date.getUTCFullYear();
    if (!(year >= 1 && year <= 9999)) return undefined;
    const iso = date.toISOString();
    if (hour === undefined && epochMs === undefined) return iso.slice(0, 10);
    const zone = (offset ?? epochMs) === undefined ? "" : "Z";
    return `${iso.slice(0, 19)}${fraction ? `.${fraction.slice(0, 9)}` : ""}${zone}`;
  }
}
