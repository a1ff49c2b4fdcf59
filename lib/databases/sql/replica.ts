/** The tables of a SQL sink, as `verify` and the source of a mirror see them. */
import { EvaluationError } from "../../model/expressions/mod.ts";
import { RecordError, type Shape } from "../../model/record/mod.ts";
import { renderForMetadata } from "../../steps/options/job_target.ts";
import type {
  Copy,
  CopyColumn,
  MirrorSink,
  Replica,
  RowReader,
} from "../../steps/capabilities/mirror_ports.ts";
import { type Route, routeOf, sourceColumnsOf, type Treatment } from "./conversions.ts";
import type { Connection, Dialect, Session } from "./dialect.ts";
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
  ): Promise<Copy> {
    const { connection, dialect } = this;
    const requested = this.locate(metadata) ?? "";
    const read = async (session: Session<C>): Promise<Copy> => {
      const name = await findTable(session, requested) ?? requested;
      const found = await session.readTable(name, undefined, false);
      const table = new TableShape(dialect, { ...this.options, table: name }, found);
      return this.#toCopy(routeOf(metadata, name), shape, table);
    };
    return (connection.inspect?.(signal, read) ?? connection.transaction(signal, read))
      .catch((error: unknown) => {
        throw dialect.toTableError(error);
      });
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

  #toCopy(route: Route, shape: Shape, table: TableShape<C>): Copy {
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
      return [source.name, {
        column: column && this.#toColumn(column, treatment),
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

  #toColumn(column: C, treatment: Treatment | undefined): CopyColumn {
    const { type, isSpecial, hasOtherZone } = this.dialect.valuesOf(column);
    return {
      name: column.name,
      typeName: column.type,
      type: isSpecial ? undefined : type,
      hasOtherZone: hasOtherZone === true,
      conversion: treatment?.kind === "converted" ? treatment.conversion : undefined,
      problem: treatment?.kind === "refused" ? treatment.message.text : undefined,
    };
  }
}
