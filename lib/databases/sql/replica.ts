/** The tables of a SQL sink, as `verify` and the source of a mirror see them. */
import { EvaluationError } from "../../model/expressions/mod.ts";
import { RecordError, type Shape } from "../../model/record/mod.ts";
import { renderForMetadata } from "../../steps/options/job_target.ts";
import { PermanentError } from "../../steps/step.ts";
import type {
  MirrorSink,
  Replica,
  RowReader,
  SentTable,
  TargetColumn,
  TargetLayout,
  TargetTablePlan,
} from "../../steps/capabilities/mirror_ports.ts";
import { type Route, routeOf, sourceColumnsOf, type Treatment } from "./conversions.ts";
import { type Change, declaredChange } from "./allowed_changes.ts";
import { declaredFor } from "./declarations.ts";
import type { Connection, Dialect, Session } from "./dialect.ts";
import { planTargetTable } from "./mirror_plan.ts";
import type { SqlOptions } from "./options.ts";
import { ownerOf } from "./preparation.ts";
import { valueRuleOf } from "./rows.ts";
import { type Column, TableShape } from "./table_shape.ts";
import { findTable } from "./table_spellings.ts";

export class SqlReplica<C extends Column> implements Replica {
  constructor(
    private readonly dialect: Dialect<C>,
    private readonly connection: Connection<C>,
    private readonly options: SqlOptions,
  ) {}

  get creates(): boolean {
    return this.options.create;
  }

  locate(metadata: ReadonlyMap<string, string>): string | undefined {
    const { table } = this.options;
    try {
      return renderForMetadata(table, metadata, valueRuleOf(table, this.dialect.names));
    } catch (error) {
      if (error instanceof EvaluationError || error instanceof RecordError) return undefined;
      throw error;
    }
  }

  describe(
    metadata: ReadonlyMap<string, string>,
    shape: Shape,
    signal: AbortSignal,
    planned?: string,
  ): Promise<TargetLayout> {
    return this.#inspect(signal, async (session) => {
      const { name, table } = await this.#find(session, metadata, planned);
      return this.#toLayout(routeOf(metadata, name), shape, table);
    });
  }

  async plan(
    metadata: ReadonlyMap<string, string>,
    readSent: () => Promise<SentTable>,
    signal: AbortSignal,
  ): Promise<TargetTablePlan> {
    const { dialect, options } = this;
    const found = await this.#inspect(signal, (it) => this.#find(it, metadata).catch(asObstacle));
    if ("obstacles" in found) return found;
    // A table that the sink creates always fits, so the types of the source need not be read.
    if (options.create && found.table.columns.length === 0) return { obstacles: [] };
    const sent = await readSent();
    return await this.#inspect(
      signal,
      (session) => planTargetTable({ dialect, options, session, ...found }, sent).catch(asObstacle),
    );
  }

  findUnused({ metadata, shape, isTransformed }: SentTable): readonly string[] {
    const { conversions } = this.dialect;
    const sources = sourceColumnsOf(routeOf(metadata, this.locate(metadata) ?? ""), shape);
    const mayBeAdded = isTransformed ? conversions?.findMisspelled(sources) : undefined;
    return conversions?.findUnused(sources).filter((key) => !mayBeAdded?.includes(key)) ?? [];
  }

  reader(signal: AbortSignal): RowReader {
    return this.connection.reader(signal);
  }

  tablesOf(sinks: readonly MirrorSink[], signal: AbortSignal): Promise<readonly string[][]> {
    return this.connection.transaction(signal, async (session) => {
      const tables: string[][] = [];
      for (const sink of sinks) {
        tables.push((await session.readNotes(ownerOf(sink))).map(({ name }) => name));
      }
      return tables;
    });
  }

  #inspect<T>(signal: AbortSignal, read: (session: Session<C>) => Promise<T>): Promise<T> {
    const { connection, dialect } = this;
    return (connection.inspect?.(signal, read) ?? connection.transaction(signal, read))
      .catch((error: unknown) => {
        throw dialect.toTableError(error);
      });
  }

  async #find(
    session: Session<C>,
    metadata: ReadonlyMap<string, string>,
    planned?: string,
  ): Promise<{ readonly name: string; readonly table: TableShape<C> }> {
    const requested = this.locate(metadata) ?? "";
    const name = planned ?? await findTable(session, requested) ?? requested;
    const found = await session.readTable(name, undefined, false);
    return { name, table: new TableShape(this.dialect, { ...this.options, table: name }, found) };
  }

  #toLayout(route: Route, shape: Shape, table: TableShape<C>): TargetLayout {
    const { conversions } = this.dialect;
    const existing = table.columnsFor(shape);
    const fields = sourceColumnsOf(route, shape).map((source) => {
      const column = existing.get(source.name);
      const treatment = column && conversions?.treat(source, column, table.isCreated(column));
      const conversion = treatment === undefined
        ? conversions?.forNewColumn(source)
        : "conversion" in treatment
        ? treatment.conversion
        : undefined;
      const change = column && declaredChange(
        declaredFor(this.options.convert, source),
        this.dialect.valuesOf(column),
        table.key.includes(column.name) || shape.key.includes(source.name),
      );
      return [source.name, {
        column: column && this.#toColumn(column, treatment, change),
        conversion,
      }] as const;
    });
    const filled = new Set(existing.values());
    const computed = table.columns.filter((it) => it.isGenerated && !filled.has(it));
    return {
      table: route.target,
      exists: table.columns.length > 0,
      fields: new Map(fields),
      computed: computed.map((it) => this.#toColumn(it, undefined)),
    };
  }

  #toColumn(column: C, treatment: Treatment | undefined, change?: Change): TargetColumn {
    const { type, isSpecial, hasOtherZone, lacksNegativeZero } = this.dialect.valuesOf(column);
    return {
      name: column.name,
      typeName: column.type,
      type: isSpecial ? undefined : type,
      hasOtherZone: hasOtherZone === true,
      lacksNegativeZero,
      change,
      conversion: treatment?.kind === "converted" ? treatment.conversion : undefined,
      problem: treatment?.kind === "refused" ? treatment.message.text : undefined,
    };
  }
}

function asObstacle(error: unknown): TargetTablePlan {
  if (!(error instanceof PermanentError)) throw error;
  return { obstacles: [{ text: error.message, stops: "records" }] };
}
