/** Chooses the type of a column from its declared type and its values, since SQLite enforces none. */
import { type FieldType, isJson, quoteString } from "../../model/record/mod.ts";
import { inNotation, type ToJson } from "../../databases/changes/row_format.ts";
import type { Stored } from "./stored_values.ts";

/** A type, and how the text of a value becomes JSON. Bytes are in hex. */
export type Reading = {
  readonly type: FieldType;
  readonly toJson: ToJson;
  /** What the column holds, if no type fits all of it. */
  readonly mixture?: string | undefined;
};

/** What the declared type asks for. `number` and `text` are columns that the sink has created. */
type Intent = "boolean" | "date" | "time" | "timestamp" | "json" | "decimal" | "number" | "text";

const MAX_DIGITS = 38;
const COMMON_DIGITS = 18;
const TIME_DIGITS = 6;
const TIME = String.raw`(?:[01]\d|2[0-3]):[0-5]\d(?::[0-5]\d(?:\.\d{1,6})?)?`;
const ZONE = String.raw`Z|[+-](?:0\d|1[0-5]):[0-5]\d`;
const MOMENT = new RegExp(String.raw`^(?!0000)(\d{4}-\d\d-\d\d)(?:[ T](${TIME})(${ZONE})?)?$`);
const TIME_ONLY = new RegExp(`^${TIME}$`);
const NUMBER = /^-?(0|[1-9]\d*)(?:\.(\d+))?(?:[eE]([+-]?\d+))?$/;
const INTENTS: readonly (readonly [RegExp, Intent])[] = [
  [/^bool/, "boolean"],
  [/^(datetime|timestamp)/, "timestamp"],
  [/^date$/, "date"],
  [/^time\b/, "time"],
  [/^json/, "json"],
  [/^(dec|num|money)/, "decimal"],
];

const unchanged: ToJson = (text) => text;

export class ColumnProfile {
  hasNull = false;
  firstText: string | undefined;
  readonly #intent: Intent | undefined;
  #hasIntegers = false;
  #hasReals = false;
  #hasText = false;
  #hasBytes = false;
  /** All text has the form of the intent. */
  #textFits = true;
  #isBoolean = true;
  /** A float holds every number exactly. */
  #fitsFloat = true;
  #isFinite = true;
  #integerDigits = 0;
  #scale = 0;
  readonly #moments = new Set<"date" | "local" | "zoned">();

  /** `declared`: in lower case. `isCreated`: by the sink. */
  constructor(private readonly declared: string, isCreated: boolean) {
    const ofSink = declared === "" ? "number" : declared === "text" ? "text" : undefined;
    this.#intent = INTENTS.find(([pattern]) => pattern.test(declared))?.[1] ??
      (isCreated ? ofSink : undefined);
  }

  add(value: Stored): void {
    if (value === null) this.hasNull = true;
    else if (typeof value === "string") {
      this.#hasText = true;
      this.firstText ??= value;
      this.#textFits &&= this.#addText(value);
    } else if (typeof value === "bigint") {
      this.#hasIntegers = true;
      this.#isBoolean &&= value === 0n || value === 1n;
      this.#fitsFloat &&= Number.isSafeInteger(Number(value));
      this.#addDigits(value);
    } else if (typeof value === "number") {
      this.#hasReals = true;
      this.#isFinite &&= Number.isFinite(value);
      this.#addDigits(value);
    } else this.#hasBytes = true;
  }

  get reading(): Reading {
    const hasNumbers = this.#hasIntegers || this.#hasReals;
    if (this.#hasBytes) {
      const isMixed = hasNumbers || this.#hasText;
      return {
        ...BYTES,
        mixture: isMixed ? "binary data or invalid text among other values" : undefined,
      };
    }
    if (!this.#hasText) return this.#ofNumbers() ?? this.#ofEmpty();
    if (this.#textFits && this.#intent === "number") return this.#ofDecimals();
    if (this.#textFits && this.#intent === "json" && this.#isFinite) return JSON_VALUE;
    if (hasNumbers) return { ...STRING, mixture: "both numbers and text" };
    if (this.#textFits) return this.#ofText();
    const isPlain = this.#intent === undefined || ["text", "number"].includes(this.#intent);
    return { ...STRING, mixture: isPlain ? undefined : `text that is no ${this.declared}` };
  }

  #addText(text: string): boolean {
    switch (this.#intent) {
      case "date":
      case "timestamp": {
        const [, date, time, zone] = MOMENT.exec(text) ?? [];
        this.#moments.add(zone ? "zoned" : time ? "local" : "date");
        return date !== undefined && isDate(date);
      }
      case "time":
        return TIME_ONLY.test(text);
      case "json":
        return isJson(text);
      case "text":
        return /^[[{]/.test(text) && isJson(text);
      case "number":
        // The sink stores a number as text only if a double would round it.
        this.#addDigits(text);
        return NUMBER.test(text) && (text.length > 15 || /e[+-]?\d{3}/i.test(text));
      default:
        return false;
    }
  }

  #addDigits(value: bigint | number | string): void {
    const [, whole = "", fraction = "", exponent = 0] =
      this.#intent === "decimal" || this.#intent === "number"
        ? NUMBER.exec(String(value)) ?? []
        : [];
    const wholeDigits = whole === "0" ? 0 : whole.length;
    this.#integerDigits = Math.max(this.#integerDigits, wholeDigits + Number(exponent));
    this.#scale = Math.max(this.#scale, fraction.length - Number(exponent));
  }

  #ofNumbers(): Reading | undefined {
    const intent = this.#intent;
    if (!this.#hasIntegers && !this.#hasReals) return undefined;
    if (intent === "decimal" && this.#isFinite) return this.#ofDecimals();
    if (!this.#hasReals) return intent === "boolean" && this.#isBoolean ? BOOLEAN : INTEGER;
    if (intent === "number" && this.#isFinite) return this.#ofDecimals();
    return this.#fitsFloat ? FLOAT : { ...FLOAT, type: { kind: "decimal" } };
  }

  /** The declared digits, or more if a value needs them. */
  #ofDecimals(): Reading {
    const [, size, givenScale = 0] = /\(\s*(\d+)\s*(?:,\s*(\d+)\s*)?\)/.exec(this.declared) ?? [];
    const scale = Math.max(this.#scale, Number(givenScale));
    const needed = Math.max(1, this.#integerDigits + scale);
    const declared = Number(size) - Number(givenScale) + scale;
    const precision = [declared, COMMON_DIGITS, MAX_DIGITS]
      .find((it) => it >= needed && it <= MAX_DIGITS);
    if (precision === undefined || !this.#isFinite) {
      return this.#fitsFloat && !this.#hasText ? FLOAT : { ...FLOAT, type: { kind: "decimal" } };
    }
    return { ...FLOAT, type: { kind: "decimal", precision, scale } };
  }

  #ofText(): Reading {
    const moments = this.#moments;
    if (this.#intent === "time") return TIME_OF_DAY;
    if (this.#intent === "text" || this.#intent === "json") return JSON_VALUE;
    if (moments.has("zoned") && moments.size > 1) {
      return { ...STRING, mixture: "times with and without a zone" };
    }
    if (this.#intent === "date" && !moments.has("local") && !moments.has("zoned")) return DATE;
    const type = {
      kind: "timestamp",
      hasZone: moments.has("zoned"),
      precision: TIME_DIGITS,
    } as const;
    return { ...STRING, type, toJson: inNotation("timestamp", timestampJson) };
  }

  #ofEmpty(): Reading {
    const { declared } = this;
    switch (this.#intent) {
      case "boolean":
        return BOOLEAN;
      case "decimal":
      case "number":
        return this.#ofDecimals();
      case "text":
        return STRING;
      case undefined:
        if (/int/.test(declared)) return INTEGER;
        if (/char|clob|text/.test(declared)) return STRING;
        return /blob|binary/.test(declared)
          ? BYTES
          : /real|floa|doub/.test(declared)
          ? FLOAT
          : STRING;
      default:
        return this.#ofText();
    }
  }
}

function isDate(text: string): boolean {
  const ms = Date.parse(text);
  // It takes 30 February for a day in March.
  return !Number.isNaN(ms) && new Date(ms).getUTCDate() === Number(text.slice(8));
}

function withSeconds(time: string): string {
  return time.length === 5 ? `${time}:00` : time;
}

function timestampJson(text: string): string {
  const [, date, time = "00:00", zone = ""] = MOMENT.exec(text) ?? [];
  return `"${date}T${withSeconds(time)}${zone}"`;
}

const STRING: Reading = { type: { kind: "string" }, toJson: quoteString };
const DATE: Reading = { ...STRING, type: { kind: "date" } };
const JSON_VALUE: Reading = { ...STRING, type: { kind: "json" }, toJson: unchanged };
const TIME_OF_DAY: Reading = {
  type: { kind: "time", precision: TIME_DIGITS },
  toJson: (text) => `"${withSeconds(text)}"`,
};
const INTEGER: Reading = {
  type: { kind: "integer", bits: 64, isSigned: true },
  toJson: inNotation("number", unchanged),
};
const BOOLEAN: Reading = {
  type: { kind: "boolean" },
  toJson: inNotation("boolean", (text) => text === "1" ? "true" : "false"),
};
const FLOAT: Reading = {
  type: { kind: "float", bits: 64 },
  toJson: inNotation("number", (text) => text.endsWith("Infinity") ? `"${text}"` : text),
};
const BYTES: Reading = {
  type: { kind: "bytes", encoding: "hex" },
  toJson: (text) => `"\\\\x${text}"`,
};
