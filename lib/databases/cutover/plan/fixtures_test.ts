// Schemas for the tests of the plan.

import type { Plan, PlanInput } from "./draft.ts";
import type { Mapping } from "./pair.ts";
import { planCutover } from "./plan.ts";
import {
  type Column,
  type Index,
  plainSql,
  type Schema,
  type Sequence,
  type SourceSchema,
  type Table,
  type TargetSchema,
  type Zone,
} from "../../../steps/capabilities/cutover/schema.ts";

export function column(name: string, type: string, more: Partial<Column> = {}): Column {
  return { name, type: plainSql(type), isNotNull: false, isCreated: true, ...more };
}

export function table(name: string, more: Partial<Table> = {}): Table {
  const columns = [column("id", "integer"), column("v", "text")];
  return {
    id: name,
    schema: "s",
    name,
    isPartitioned: false,
    columns,
    indexes: [],
    constraints: [],
    foreignKeys: [],
    triggers: [],
    gaps: [],
    ...more,
  };
}

export function index(name: string, key: string, more: Partial<Index> = {}): Index {
  return {
    name,
    isUnique: false,
    body: plainSql(`btree (${key})`, [key]),
    key: [key],
    constraint: undefined,
    ...more,
  };
}

export function sequence(value: bigint, more: Partial<Sequence> = {}): Sequence {
  const counter = { value, isUsed: true };
  return {
    id: "s.n",
    schema: "s",
    name: "n",
    options: "",
    increment: 1n,
    cycles: false,
    counter,
    ...more,
  };
}

export const UTC: Zone = { name: "UTC", setting: "UTC", offsetsS: [0, 0] };

/** By default, the target has an empty copy of each table. `mapping`: for all tables. */
export function planOf(
  from: Partial<SourceSchema>,
  to: Partial<TargetSchema> = {},
  { mapping, ...more }: Partial<PlanInput> & { readonly mapping?: Partial<Mapping> } = {},
): Plan {
  const empty: Schema = {
    tables: [table("t")],
    otherTables: [],
    sequences: [],
    objects: [{ id: "schema s", topic: "other objects", isImplied: true }],
    materializedViews: [],
    grants: [],
    largeObjects: [],
    collation: "C",
    zone: UTC,
    release: 18,
  };
  const source = { ...empty, isForeign: false, leftOut: [], differences: [], ...from };
  const tables = to.tables ?? source.tables.map(({ name }) => table(name));
  const target: TargetSchema = {
    ...empty,
    database: "d",
    names: tables.flatMap((it) => [it, ...it.indexes]).map(({ name }) => ({ schema: "s", name })),
    installable: [],
    whyTriggersFire: undefined,
    sinkZone: UTC,
    mayCreateTemporary: true,
    ...to,
    tables,
  };
  const mappings = source.tables.map(({ id, columns }) => ({
    source: id,
    target: id,
    names: new Map(columns.map(({ name }) => [name, name])),
    changed: [],
    conversions: new Map(),
    ...mapping,
  }));
  const refusals = new Map<string, string>();
  return planCutover({
    pipelineId: "p",
    accepted: [],
    keepsSchema: false,
    source,
    target,
    mappings,
    refusals,
    ...more,
  });
}

export function leftOutOf({ leftOut }: Plan): string[] {
  return leftOut.map(({ name, reason }) => reason === "" ? name : `${name}: ${reason}`);
}

export function differencesOf({ differences }: Plan): string[] {
  return differences.map(({ name, reason }) => `${name} ${reason}`);
}

export function statementsOf({ steps }: Plan): string[] {
  return steps.flatMap(({ phase, statements }) => statements.map((it) => `${phase}: ${it}`));
}
