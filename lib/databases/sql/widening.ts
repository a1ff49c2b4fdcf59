/** Gives a column that `create` has made a wider type, when a value does not fit it. */
import { messageOf } from "../../base/mod.ts";
import type { Field, FieldType } from "../../model/record/mod.ts";
import { fitOf, isSameType, splitDateTime, typeName, widen } from "../../model/values/mod.ts";
import { PermanentError, type StepContext } from "../../steps/step.ts";
import { type Dialect, RepeatWrite, type Session } from "./dialect.ts";
import type { Column, TableShape } from "./table_shape.ts";

export class NarrowColumn extends RepeatWrite {}

/** Of times in SQL. A finer one needs a column of text. */
const SQL_TIME_DIGITS = 6;
/** The digits of the finest time that a source has. */
const NANOSECOND_DIGITS = 9;

type Demand = {
  readonly table: string;
  readonly column: string;
  /** A string is a type of the database. */
  readonly type: FieldType | string;
  /** The value that needs it. */
  readonly json: string;
};

/** For all attempts to write the same rows. */
export class Widening<C extends Column> {
  readonly #demands = new Map<string, Demand>();

  /** `impossible`: the demands that have not helped. The sink keeps them. */
  constructor(
    private readonly dialect: Dialect<C>,
    private readonly context: Pick<StepContext, "logger" | "status" | "pipelineId">,
    private readonly impossible: Set<string>,
  ) {}

  get isEmpty(): boolean {
    return this.#demands.size === 0;
  }

  /** Throws NarrowColumn, unless no type of the database would help. */
  demand(table: string, column: C, field: Field | undefined, json: string): void {
    const { type: current, maxChars, rounds } = this.dialect.valuesOf(column);
    const wider = maxChars === undefined ? current && widerType(current, field, json) : current;
    // A database that refuses to round would still do so when it alters the column.
    const isPossible = rounds || current?.kind !== "float" || wider?.kind === "float";
    const type = this.dialect.otherTypeFor?.(column, json) ?? (isPossible ? wider : undefined);
    if (type === undefined) return;
    const demand = { table, column: column.name, type, json };
    const id = idOf(demand);
    if (this.#demands.delete(id)) this.impossible.add(id);
    if (this.impossible.has(id)) return;
    this.#demands.set(id, demand);
    throw new NarrowColumn();
  }

  /** `read` returns the table after a change. Throws NarrowColumn if the database refuses one. */
  async apply(
    session: Session<C>,
    name: string,
    read: () => Promise<TableShape<C>>,
  ): Promise<void> {
    const demands = [...this.#demands.values()].filter(({ table }) => table === name);
    if (demands.length === 0) return;
    // Other connections may be widening the same columns.
    await session.lock(name);
    let shape = await read();
    for (const demand of demands) {
      const column = shape.find(demand.column);
      // The user can have taken the column over since the table was last read.
      if (column === undefined || !shape.isCreated(column)) continue;
      const type = await this.#typeFor(session, column, demand);
      if (type === column.type) continue;
      const retype = { kind: "retype", name: column.name, type, widenedFor: demand.json } as const;
      await session.alter(name, shape.table, retype, false)
        .catch((error: unknown) => this.#giveUp(demand, type, error));
      const fields = { pipeline: this.context.pipelineId, table: name, column: column.name, type };
      this.context.logger.info("widening a column", fields);
      shape = await read();
    }
  }

  /** Returns the column's own type if that suffices, or no other would. */
  async #typeFor(session: Session<C>, column: C, { type }: Demand): Promise<string> {
    if (typeof type === "string") return type;
    const current = this.dialect.valuesOf(column).type;
    const wide = current && widen(current, type);
    if (wide === undefined || (wide === current && wide.kind !== "string")) return column.type;
    const [name = ""] = await session.typesOf([{
      name: column.name,
      type: wide,
      isNullable: true,
    }]);
    return name;
  }

  #giveUp(demand: Demand, type: string, error: unknown): never {
    if (!(error instanceof PermanentError)) throw error;
    this.#demands.delete(idOf(demand));
    this.impossible.add(idOf(demand));
    const reason = messageOf(error.cause ?? error);
    this.context.status.report({
      kind: "warning",
      code: "rows_refused",
      isEvent: true,
      key: `narrow ${idOf(demand)}`,
      text: `column "${demand.column}" of table ${demand.table} cannot be widened to ` +
        `${type || "no type"}: ${reason}; alter it`,
    });
    throw new NarrowColumn();
  }
}

/** The type of a new column for the field. Few values have nanoseconds, and the first that has widens it. */
export function narrowed(field: Field): Field {
  const narrow = (type: FieldType): FieldType => {
    if (type.kind === "list") return { kind: "list", items: narrow(type.items) };
    if (type.kind !== "time" && type.kind !== "timestamp") return type;
    return { ...type, precision: Math.min(type.precision, SQL_TIME_DIGITS) };
  };
  return { ...field, type: narrow(field.type) };
}

function idOf({ table, column, type }: Demand): string {
  return JSON.stringify([table, column, typeof type === "string" ? type : typeName(type)]);
}

/** That of the source if it helps. Otherwise one that is seldom widened again, since that rewrites the table. */
function widerType(
  current: FieldType,
  field: Field | undefined,
  json: string,
): FieldType | undefined {
  // A database converts between a time with a zone and one without.
  const inZone = (type: FieldType): FieldType =>
    type.kind === "timestamp" && current.kind === "timestamp"
      ? { ...type, hasZone: current.hasZone }
      : type;
  const declared = field && [narrowed(field), field].map((it) => widen(current, inZone(it.type)));
  return [...declared ?? [], ...guessesFor(current, json)].find((type) =>
    type !== undefined && !isSameType(type, current) && (fitOf(type)?.(json) ?? "exact") === "exact"
  );
}

function guessesFor(current: FieldType, json: string): FieldType[] {
  switch (current.kind) {
    case "integer":
      return [{ kind: "integer", bits: 64, isSigned: true }, { kind: "decimal" }];
    case "decimal":
      return [{ kind: "decimal" }];
    case "float":
      return [{ kind: "float", bits: 64 }, { kind: "decimal" }];
    case "date": {
      const hasZone = splitDateTime(json.slice(1, -1))?.offsetSeconds !== undefined;
      return [{ kind: "timestamp", hasZone, precision: SQL_TIME_DIGITS }];
    }
    case "time":
    case "timestamp":
      return [SQL_TIME_DIGITS, NANOSECOND_DIGITS].map((precision) => ({ ...current, precision }));
    case "list":
      return guessesFor(current.items, json).map((items) => ({ kind: "list", items }));
    default:
      return [];
  }
}
