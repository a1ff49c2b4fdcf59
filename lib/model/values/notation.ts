import type { FieldType } from "../record/mod.ts";

export type ScalarType = Exclude<FieldType, { readonly kind: "list" | "object" }>;
export type TypeOf<Kind extends FieldType["kind"]> = Extract<FieldType, { readonly kind: Kind }>;
export type TimeType = TypeOf<"date" | "time" | "timestamp">;

export type Integer = number | bigint;

type Values = {
  readonly integer: Integer;
  /** Times 10^scale. */
  readonly decimal: bigint;
  readonly float: number;
  readonly string: string;
  readonly bytes: Uint8Array;
  readonly boolean: boolean;
  /** Days since 1970. */
  readonly date: Integer;
  /** Units of 10^-precision seconds since midnight. */
  readonly time: Integer;
  /** Such units since 1970. */
  readonly timestamp: Integer;
  readonly uuid: Uint8Array;
  /** Its text. */
  readonly json: string;
};

export type Value<Type extends ScalarType = ScalarType> = Values[Type["kind"]];

/** What differs between systems. Pipelines rely on each difference. */
export type Notation = {
  /** An integer, float or boolean can be in a string, as from CSV. A decimal always can. */
  readonly acceptsStrings?: boolean;
  /** A date is a timestamp at midnight. */
  readonly acceptsDates?: boolean;
  /** A timestamp without an offset fits a type with a zone. */
  readonly assumesUtc?: boolean;
  /** A time can be negative, or longer than a day. */
  readonly hasDurations?: boolean;
  /** A number is a count of days or units. Dates outside the years 1 to 9999 have only this form. */
  readonly hasCounts?: boolean;
  /** Fractions of seconds are printed with 3, 6 or 9 digits. */
  readonly padsFractions?: boolean;
};
