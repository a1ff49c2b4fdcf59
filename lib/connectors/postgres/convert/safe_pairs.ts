/** The pairs of types whose values PostgreSQL reads with their meaning. Any other pair needs a conversion. */
import type { Field, FieldType } from "../../../model/record/mod.ts";

/** What decides which values a column takes. */
export type ColumnType = {
  readonly baseType: string;
  readonly isArray: boolean;
  readonly isEnum: boolean;
};

/** `other` has a notation of its own, as an address, a range or a type of an extension has. */
export type Group = keyof typeof GROUPS | "array" | "enum" | "other";

const GROUPS = {
  text: /^(text|varchar|bpchar|citext|name)$/,
  number: /^(int[248]|float[48]|numeric|money)$/,
  boolean: /^bool$/,
  bytes: /^bytea$/,
  uuid: /^uuid$/,
  json: /^jsonb?$/,
  date: /^date$/,
  timestamp: /^timestamp(tz)?$/,
  time: /^time(tz)?$/,
  interval: /^interval$/,
  bit: /^bit$/,
  varbit: /^varbit$/,
  tsvector: /^tsvector$/,
} as const;

/** These take the text of any value but bytes, whose text is hex. */
const OF_TEXT: readonly Group[] = ["text", "json", "enum", "other"];
const OF_NUMBER: readonly Group[] = [...OF_TEXT, "number", "boolean", "bit"];
const OF_DAY: readonly Group[] = [...OF_TEXT, "date", "timestamp"];
const OF_STRING: readonly Group[] = [
  ...OF_NUMBER,
  "bytes",
  "uuid",
  "time",
  "interval",
  "varbit",
  "array",
];

const SAFE: Readonly<Record<FieldType["kind"], readonly Group[]>> = {
  integer: OF_NUMBER,
  decimal: OF_NUMBER,
  float: OF_NUMBER,
  boolean: [...OF_TEXT, "boolean"],
  string: OF_STRING,
  bytes: ["bytes"],
  uuid: [...OF_TEXT, "uuid"],
  date: OF_DAY,
  timestamp: OF_DAY,
  time: [...OF_TEXT, "time", "interval"],
  // A JSON column can have values of any kind.
  json: [...OF_STRING, ...OF_DAY, "tsvector"],
  list: [...OF_TEXT, "array"],
  object: OF_TEXT,
};

/** SQLite has no times, so it stores them as text in columns with such a type. */
const DECLARED_TIME = /^(date|datetime|timestamp)\b/i;

export function groupOf({ baseType, isArray, isEnum }: ColumnType): Group {
  if (isArray) return "array";
  if (isEnum) return "enum";
  const names = Object.keys(GROUPS) as (keyof typeof GROUPS)[];
  return names.find((it) => GROUPS[it].test(baseType)) ?? "other";
}

export function isSafePair({ type, native }: Field, group: Group): boolean {
  const isTimeAsText = type.kind === "string" && DECLARED_TIME.test(native?.name ?? "");
  return SAFE[type.kind].includes(group) || (isTimeAsText && OF_DAY.includes(group));
}
