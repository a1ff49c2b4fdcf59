/** The tables of one run of a source: their catalog as it was last read, their formats and their target tables. */
import type { ProblemCode } from "../../base/mod.ts";
import type { SourceTable } from "../../model/record/mod.ts";
import { rereadCommand } from "../mirror/keys.ts";
import type {
  ChangeSinks,
  MirroredTable,
  TargetTable,
  TargetTables,
} from "../../steps/capabilities/mirror_ports.ts";
import { reportReadAgain } from "../../steps/read_again.ts";
import { endsWithInput, PermanentError } from "../../steps/step.ts";
import { refuseExposedCatalog } from "./exposed_tables.ts";
import { CatalogChanged, hasKey, type LoggedTable, type Run } from "./ports.ts";
import type { RowFormat } from "./row_format.ts";
import { listNames, type SkippedTable } from "./selection.ts";

const NO_SINKS: ChangeSinks = { hasReplica: false, hasLog: false, hasPlainFiles: false };

export type TableCatalog<T> = {
  /** Those that the source reads. */
  readonly tables: readonly T[];
  readonly skipped: readonly SkippedTable[];
  /** See `Selected.findUnusedExcludes`. */
  readonly unusedExcludes?: readonly string[];
};

export abstract class MirroredTables<
  T extends LoggedTable,
  C extends TableCatalog<T> = TableCatalog<T>,
> {
  /** The catalog has changed since `refresh`. */
  isOutdated = false;
  /** Identifies the database. */
  origin = 0;
  #sinks: ChangeSinks = NO_SINKS;
  #seen = "";
  #byOid = new Map<number, T>();
  #merged = new Set<number>();
  /** By the JSON of a table. */
  #formats = new Map<string, RowFormat>();
  #current = new WeakMap<T, RowFormat>();

  /** `snapshot`: the option. */
  constructor(public catalog: C, private readonly snapshot: boolean, protected readonly run: Run) {}

  /** `names`: in lower case; other tables can be taken from `catalog`. */
  protected abstract readCatalog(names: ReadonlySet<string> | undefined): Promise<C>;

  protected abstract loadFormat(table: T, described: SourceTable): Promise<RowFormat>;

  /** Whether a sink has to give the rows that the tables have now. */
  get hasCopies(): boolean {
    return this.#sinks.hasReplica || this.#sinks.hasLog;
  }

  /**
   * Whether every read of a table starts with a `truncate`. A log of changes cannot be searched for the
   * rows that are gone. A replica can, and must not be emptied.
   */
  get truncatesFirst(): boolean {
    return this.#sinks.hasLog && !this.#sinks.hasReplica;
  }

  /** Whether the pipeline has been edited since `refresh`. */
  get hasOtherSinks(): boolean {
    return JSON.stringify(this.#readSinks()) !== JSON.stringify(this.#sinks);
  }

  /** Whether the source reads a table again when its definition has changed. */
  get isComplete(): boolean {
    return this.snapshot && this.hasCopies;
  }

  find(oid: number): T | undefined {
    return this.#byOid.get(oid);
  }

  /** `adopt` gets the new catalog in the same turn in which others can see it. */
  async refresh(names?: ReadonlySet<string>, adopt?: (before: C) => void): Promise<C> {
    const before = this.catalog;
    const now = await this.#read(names);
    await refuseExposedCatalog(now.catalog, this.run.context);
    this.#checkSkipped(now.catalog, now.sinks);
    this.#merged = await this.#findMerged(now.catalog);
    const hasSameSinks = JSON.stringify(now.sinks) === JSON.stringify(this.#sinks);
    const kept = new Set(hasSameSinks ? now.catalog.tables.map((it) => JSON.stringify(it)) : []);
    this.#formats = new Map([...this.#formats].filter(([text]) => kept.has(text)));
    this.#current = new WeakMap();
    this.catalog = now.catalog;
    this.#byOid = new Map(now.catalog.tables.map((it) => [it.oid, it]));
    this.#sinks = now.sinks;
    this.#warnOfMixedSinks();
    this.#warnOfTables(before);
    [this.#seen, this.isOutdated] = [JSON.stringify(now), false];
    adopt?.(before);
    return this.catalog;
  }

  /** Sets `isOutdated`, and returns the catalog as it is now. `only`: the table that matters. */
  async inspect(only?: Pick<T, "name">): Promise<C> {
    const seen = this.#seen;
    const now = await this.#read(only && new Set([only.name.toLowerCase()]));
    if (seen === this.#seen && JSON.stringify(now) !== seen) this.isOutdated = true;
    return now.catalog;
  }

  async throwIfChanged(only?: Pick<T, "name">): Promise<void> {
    await this.inspect(only);
    if (this.isOutdated) throw new CatalogChanged();
  }

  /** For the end of a job, which has not done all that it was asked to. */
  throwIfSkipped(): void {
    const { skipped } = this.catalog;
    if (skipped.length === 0) return;
    throw new PermanentError(
      `all tables were read but ${listNames(skipped)}: ${skipped[0]?.problem}`,
    );
  }

  /** Only a mirror makes up for the changes that it has left out, so others wait for a table that they name. */
  #checkSkipped({ tables, skipped }: C, { hasReplica, hasLog }: ChangeSinks): void {
    const catchesUp = this.snapshot && (hasReplica || hasLog) &&
      !endsWithInput(this.run.context.mode);
    const needed = skipped.find(({ isNamed }) => tables.length === 0 || (isNamed && !catchesUp));
    if (needed !== undefined) throw new PermanentError(needed.problem);
  }

  #warnOfTables(before: C): void {
    const { status, pipelineId } = this.run.context;
    const { tables, skipped } = this.catalog;
    const gone = before.skipped.filter((old) => !skipped.some((it) => it.sqlName === old.sqlName));
    for (const { sqlName } of gone) {
      status.report({ kind: "warning", key: `skipped ${sqlName}`, text: undefined });
    }
    for (const { sqlName, problem } of skipped) {
      status.report({
        kind: "warning",
        code: "table_not_read",
        key: `skipped ${sqlName}`,
        text: `${sqlName} is left out: ${problem}`,
      });
    }
    const keyless = listNames(tables.filter(({ key }) => key.length === 0));
    const twice = `no primary key in ${keyless}: after a crash, a sink can have rows twice; ` +
      `then run \`reread ${pipelineId} TABLE\``;
    const hasChanges = this.run.context.mode.kind !== "whole_job";
    status.report({
      kind: "warning",
      code: "repeats_possible",
      key: "keys",
      text: keyless !== "" && hasChanges ? twice : undefined,
    });
    const empty = "there are no tables that the source may read";
    status.report({
      kind: "warning",
      code: "input_empty",
      key: "empty",
      text: tables.length === 0 ? empty : undefined,
    });
  }

  async formatOf(table: T): Promise<RowFormat> {
    const format = this.#current.get(table) ?? this.#formats.get(JSON.stringify(table)) ??
      await this.loadFormat(table, this.describe(table, false));
    if (!this.#current.has(table)) this.#formats.set(JSON.stringify(table), format);
    this.#current.set(table, format);
    return format;
  }

  toMirrored(table: T): MirroredTable {
    return toMirrored(table, () => this.formatOf(table));
  }

  /** Lends the tables of the sinks to `task`. A string says why one is not known. */
  async withTargets<R>(
    task: (targetsOf: (table: T) => Promise<readonly (TargetTable | string)[]>) => Promise<R>,
  ): Promise<R> {
    const { context: { mirrors, pipelineId }, signal } = this.run;
    await using targets: TargetTables | undefined = mirrors?.openTargetTables(pipelineId, signal);
    return await task(async (table) => await targets?.of(this.toMirrored(table)) ?? []);
  }

  /** Whether a target table has rows of other tables too, which must not be deleted. */
  isMerged({ oid }: Pick<T, "oid">): boolean {
    return this.#merged.has(oid);
  }

  /** Whether the sinks keep the rows of an interrupted read. */
  keepsRowsOf(table: T): boolean {
    return !this.hasCopies || this.isMerged(table);
  }

  /** Throws if two tables would overwrite each other's rows. */
  #findMerged({ tables }: C): Promise<Set<number>> {
    return this.withTargets(async (targetsOf) => {
      const [sources, merged] = [new Map<string, T>(), new Set<number>()];
      for (const table of tables) {
        for (const target of await targetsOf(table)) {
          if (typeof target === "string") continue;
          if (target.sharedWith !== undefined) merged.add(table.oid);
          const other = sources.get(`${target.stageId} ${target.table}`);
          sources.set(`${target.stageId} ${target.table}`, table);
          if (other === undefined) continue;
          merged.add(table.oid).add(other.oid);
          if (!target.isDirect) continue;
          throw new PermanentError(
            `tables ${other.sqlName} and ${table.sqlName} both go to table ${target.table} of stage ` +
              `${target.stageId}, where they would overwrite and delete each other's rows; set its ` +
              'table to "${record.metadata.schema}.${record.metadata.table}", or add one to exclude',
          );
        }
      }
      return merged;
    });
  }

  /** Says that the target tables of a table can differ, until it has been read again. */
  warn(
    { oid, sqlName }: T,
    problem: string | undefined,
    code: ProblemCode = "target_differs",
  ): void {
    const { status, pipelineId, mode } = this.run.context;
    const remedy = mode.kind === "whole_job"
      ? "empty it before each run, or use --data-dir, with which later runs apply deletes"
      : `run ${rereadCommand(pipelineId, sqlName)}`;
    status.report({
      kind: "warning",
      code,
      key: `differs ${oid}`,
      text: problem && `table ${sqlName} ${problem}; ${remedy}`,
    });
  }

  /** Says why a table is read from its start. `undefined` withdraws that. */
  reportReadAgain(
    { oid, sqlName }: T,
    reason: string | undefined,
    isRequested: boolean = false,
  ): void {
    const isHarmless = isRequested || this.hasCopies;
    const decision = reason === undefined
      ? undefined
      : { input: `table ${sqlName}`, reason, isHarmless };
    reportReadAgain(this.run.context.status, oid, decision);
  }

  /** For a table that is not read again, although its rows may have changed. */
  warnOfPlainFiles(table: T): void {
    if (!this.#sinks.hasPlainFiles) return;
    this.warn(
      table,
      "was altered, which its rows in earlier files do not show, since the sink lacks changes: true",
    );
  }

  #warnOfMixedSinks(): void {
    const warning = "a sink with changes cannot tell when a table is read again, since the " +
      "pipeline also has a sink with deletes; give each its own pipeline";
    const isMixed = this.#sinks.hasLog && this.#sinks.hasReplica;
    this.run.context.status.report({
      kind: "warning",
      code: "option_doubtful",
      key: "sinks",
      text: isMixed ? warning : undefined,
    });
  }

  /** A sink may then skip changes, and delete rows that do not fit a new definition. */
  protected isRefilled(table: T): boolean {
    return this.isComplete && !this.isMerged(table);
  }

  protected describe(table: T, isOutdated: boolean): SourceTable {
    return {
      ...{
        id: `${this.origin}/${table.stableId ?? table.oid}`,
        name: table.sqlName,
        hasKey: hasKey(table),
      },
      ...{
        columns: table.columns.map(({ id }) => id),
        isComplete: this.isRefilled(table),
        isOutdated,
      },
    };
  }

  async #read(
    names: ReadonlySet<string> | undefined,
  ): Promise<{ readonly catalog: C; readonly sinks: ChangeSinks }> {
    return { catalog: await this.readCatalog(names), sinks: this.#readSinks() };
  }

  #readSinks(): ChangeSinks {
    const { mirrors, pipelineId } = this.run.context;
    return mirrors?.sinksOf(pipelineId) ?? NO_SINKS;
  }
}

export function toMirrored(
  table: LoggedTable,
  loadFormat: () => Promise<RowFormat> | RowFormat,
): MirroredTable {
  const { sqlName, schema, name, columns } = table;
  const fields = columns.map(({ name, id, isNullable }) => {
    return { name, id, isNullable, type: { kind: "json" } as const };
  });
  const shape = { fields, key: hasKey(table) ? table.key : [] };
  return {
    sqlName,
    schema,
    name,
    shape,
    readFields: async () => (await loadFormat()).shape.fields,
  };
}
