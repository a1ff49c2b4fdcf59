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

type Demand = { readonly table: string; readonly column: string; readonly type: FieldType };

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
    const type = maxChars === undefined ? current && widerType(current, field, json) : current;
    // A database that refuses to round would still do so when it alters the column.
    if (type === undefined || (!rounds && current?.kind === "float" && type.kind !== "float")) {
      return;
    }
    const demand = { table, column: column.name, type };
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
      const current = column && this.dialect.valuesOf(column).type;
      const wide = current && widen(current, demand.type);
      // The user can have taken the column over since the table was last read.
      if (column === undefined || wide === undefined || !shape.isCreated(column)) continue;
      const [type = ""] = await session.typesOf([{ name, type: wide, isNullable: true }]);
      const isNeeded = wide !== current || wide.kind === "string";
      if (!isNeeded || type === column.type) continue;
      await session.alter(name, shape.table, { kind: "retype", name: column.name, type }, false)
        .catch((error: unknown) => this.#giveUp(demand, type, error));
      const fields = { pipeline: this.context.pipelineId, table: name, column: column.name, type };
      this.context.logger.info("widening a column", fields);
      const { type: old, rounds } = this.dialect.valuesOf(column);
      if (old?.kind === "float" && !rounds) {
        this.context.status.report({
          kind: "warning",
          code: "values_changed",
          isEvent: true,
          key: `widened ${idOf(demand)}`,
          text:
            `column "${column.name}" of table ${name} was widened to ${type}, where an earlier 0.1 ` +
            "shows as 0.10000000149011612; to correct such rows, load them again",
        });
      }
      if (
        old?.kind === "timestamp" && wide.kind === "timestamp" && wide.precision > SQL_TIME_DIGITS
      ) {
        await this.#warnOfNotation(session, demand);
      }
      shape = await read();
    }
  }

  /** The database has converted the earlier times to text in its own notation. */
  async #warnOfNotation(session: Session<C>, demand: Demand): Promise<void> {
    const earlier = await session.findValue(demand.table, demand.column);
    if (earlier === null) return;
    this.context.status.report({
      kind: "warning",
      code: "values_adapted",
      key: `widened ${idOf(demand)}`,
      text: `column "${demand.column}" of table ${demand.table} became text for a time with ` +
        "nanoseconds; earlier rows have a space before the time, and later ones a T, so equal times " +
        "can differ; to get one notation, load the rows again",
    });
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
  return JSON.stringify([table, column, typeName(type)]);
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
      return [{ ...current, precision: SQL_TIME_DIGITS }];
    case "list":
      return guessesFor(current.items, json).map((items) => ({ kind: "list", items }));
    default:
      return [];
  }
}
