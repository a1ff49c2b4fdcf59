/** The types of columns, as the fields of a shape. */
import type { Field, FieldType } from "../../../model/record/mod.ts";
import type { Query } from "../connection/database.ts";

/** As in `pg_type`; `items` and `base` are type ids. */
export type TypeFacts = {
  readonly oid: number;
  readonly name: string;
  /** Of a domain; otherwise 0. */
  readonly base: number;
  /** Of the base of a domain. */
  readonly modifier: number;
  /** Of an array; otherwise 0. */
  readonly items: number;
  /** Between items of this type. */
  readonly delimiter: string;
  /** Of a composite type. */
  readonly fields: readonly TypedColumn[] | null;
  /** Whether an extension makes its JSON, as PostGIS does. */
  readonly hasJsonCast?: boolean;
};

export type TypedColumn = {
  readonly name: string;
  readonly type: number;
  readonly modifier: number;
  readonly id?: number;
  readonly isNullable?: boolean;
};

export type Types = ReadonlyMap<number, TypeFacts>;

const TYPES = `
  select t.oid, typname as name, typbasetype as base, typtypmod as modifier, typdelim as delimiter,
    case when typlen = -1 then typelem else 0 end as items,
    exists (select from pg_cast where castsource = t.oid and t.oid >= 16384
      and casttarget = 'json'::regtype) as "hasJsonCast",
    (select json_agg(json_build_object('name', attname, 'type', atttypid::bigint, 'modifier', atttypmod)
       order by attnum)
     from pg_attribute where attrelid = typrelid and attnum > 0 and not attisdropped) as fields
  from pg_type t where t.oid = any($1::oid[])`;

const NAMES = `
  select format_type((it->>0)::oid, (it->>1)::int) as name,
    case when (it->>0)::oid in ('money'::regtype, 'money[]'::regtype) then 0::money::text end as sample
  from json_array_elements($1) with ordinality listed (it, position) order by position`;

/** By the ids of the built-in types, which never change. */
const BUILT_IN = new Map<number, (modifier: number) => FieldType>([
  [16, () => ({ kind: "boolean" })],
  [17, () => ({ kind: "bytes", encoding: "hex" })],
  [20, () => ({ kind: "integer", bits: 64, isSigned: true })],
  [21, () => ({ kind: "integer", bits: 16, isSigned: true })],
  [23, () => ({ kind: "integer", bits: 32, isSigned: true })],
  [114, () => ({ kind: "json" })],
  [700, () => ({ kind: "float", bits: 32 })],
  [701, () => ({ kind: "float", bits: 64 })],
  [1082, () => ({ kind: "date" })],
  [1083, (digits) => ({ kind: "time", precision: precisionOf(digits) })],
  [1114, (digits) => ({ kind: "timestamp", hasZone: false, precision: precisionOf(digits) })],
  [1184, (digits) => ({ kind: "timestamp", hasZone: true, precision: precisionOf(digits) })],
  [1700, decimalOf],
  [2950, () => ({ kind: "uuid" })],
  [3802, () => ({ kind: "json" })],
]);

/** Undefined unless it is one of the built-in types that have a counterpart. */
export function builtInType(oid: number, modifier: number): FieldType | undefined {
  return BUILT_IN.get(oid)?.(modifier);
}

/** `types` has those of the columns, and all that they consist of. */
export async function readFields(
  query: Query,
  columns: readonly TypedColumn[],
): Promise<{ readonly fields: readonly Field[]; readonly types: Types }> {
  const types = new Map<number, TypeFacts>();
  for (let wanted = columns.map(({ type }) => type); wanted.length > 0;) {
    const found = await query<TypeFacts>(TYPES, [`{${wanted.join()}}`]);
    for (const type of found) types.set(type.oid, type);
    wanted = found.flatMap((it) => [it.base, it.items, ...it.fields?.map((f) => f.type) ?? []])
      .filter((oid) => oid !== 0 && !types.has(oid));
  }
  const bases = columns.map(({ type, modifier }) => baseOf(type, modifier, types));
  const names = await query<{ readonly name: string; readonly sample: string | null }>(NAMES, [
    JSON.stringify(bases),
  ]);
  const fields = columns.map(({ name, type, modifier, id, isNullable = true }, i): Field => {
    const sample = names[i]?.sample;
    const native = types.has(type)
      ? { dialect: "postgres", name: names[i]?.name ?? "", ...sample && { sample } }
      : undefined;
    return { name, id, isNullable, native, type: typeOf(type, modifier, types) };
  });
  return { fields, types };
}

function baseOf(oid: number, modifier: number, types: Types): [oid: number, modifier: number] {
  const type = types.get(oid);
  return type?.base ? baseOf(type.base, type.modifier, types) : [oid, modifier];
}

function typeOf(given: number, givenModifier: number, types: Types): FieldType {
  const [oid, modifier] = baseOf(given, givenModifier, types);
  const [builtIn, type] = [BUILT_IN.get(oid), types.get(oid)];
  if (builtIn !== undefined) return builtIn(modifier);
  if (type?.items) return { kind: "list", items: typeOf(type.items, modifier, types) };
  const fields = type?.fields?.map(({ name, type, modifier }) => {
    return { name, type: typeOf(type, modifier, types), isNullable: true };
  });
  if (fields !== undefined) return { kind: "object", fields };
  return { kind: type?.name === "hstore" ? "json" : "string" };
}

function precisionOf(modifier: number): number {
  return modifier < 0 ? 6 : modifier;
}

/** The scale has 11 bits and a sign. */
function decimalOf(modifier: number): FieldType {
  const [precision, scale] = [modifier - 4 >> 16, (modifier - 4 & 0x7ff ^ 0x400) - 0x400];
  if (modifier < 0) return { kind: "decimal" };
  if (scale < 0) return { kind: "decimal", precision: precision - scale, scale: 0 };
  return { kind: "decimal", precision: Math.max(precision, scale), scale };
}
