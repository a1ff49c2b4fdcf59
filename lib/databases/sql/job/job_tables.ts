/** What a job does to the tables of a sink, before their first row and after their last. */
import { type Advice, adviceOf } from "../../../steps/advice.ts";
import { Semaphore } from "../../../base/concurrency.ts";
import { lowerBound, messageOf } from "../../../base/mod.ts";
import type { Shape, StepRecord } from "../../../model/record/mod.ts";
import { inAnyCase } from "../../../steps/names.ts";
import { isWhole, targetHasData } from "../../../steps/options/job_target.ts";
import { messagesOf, shapeOfPlan } from "../../../steps/plan/plan.ts";
import { refusalOf } from "../../../steps/plan/plan_files.ts";
import { planLoad } from "../../../steps/plan/plan_load.ts";
import {
  type ColumnPlan,
  type DeclaredTables,
  type JobOutput,
  type LoadPlan,
  PermanentError,
  type SinkContext,
  startsAfresh,
  type StepStatus,
  type TablePlan,
} from "../../../steps/step.ts";
import type { Bulk } from "../write/bulk.ts";
import { type Route, routeOf } from "../conversions.ts";
import type {
  Alteration,
  Connection,
  Counter,
  Dialect,
  Patches,
  Replacement,
  Session,
} from "../dialect.ts";
import type { SqlOptions } from "../options.ts";
import { type DefinitionChange, newColumnsOf } from "./definition.ts";
import { cellHasher, hashOfRow, inputOf, KeyConflicts, refuseConflicts } from "./key_conflicts.ts";
import { keyFormOf } from "./repeated_keys.ts";
import { ReplaceProof } from "./replace_proof.ts";
import type { Row } from "../rows.ts";
import { type Column, TableShape } from "../table_shape.ts";
import { firingTriggers } from "../triggers.ts";
import { TargetReader } from "./target_facts.ts";
import { narrowed } from "../widening.ts";
import { ReplacedPart } from "./replaced_part.ts";

type WrittenRows<C> = {
  readonly count: number;
  readonly recordAt: (index: number) => StepRecord;
  readonly hashOf: (index: number) => number;
  readonly valueOf: (index: number, column: C) => string;
};

/** It outlives the instances of its step. */
export class JobTables<C extends Column> implements JobOutput {
  /** Set with `replace`. All rows are written through it. */
  readonly replacement: Replacement<C> | undefined;
  /** The tables that the plan has found under another name than the options give, by that name. */
  readonly otherNames: Map<string, string> = new Map();
  /** Whether a plan has chosen the tables of the source, and has checked their columns. */
  isPlanned = false;
  repeatedKeyCount = 0;
  hasCommitted = false;
  readonly #part: ReplacedPart | undefined;
  readonly #keys: KeyConflicts | undefined;
  /** Counts the rows that are written. */
  readonly proof: ReplaceProof;
  /** Normalized names of the tables that were checked or emptied. */
  readonly #claimed = new Set<string>();
  /** The tables to create also without rows. */
  readonly #declared = new Map<string, { readonly shape: Shape; readonly route: Route }>();
  /** What the last plan of each table has found of its definition. */
  readonly #changes = new Map<string, DefinitionChange>();
  readonly #replayed = new Set<string>();
  readonly #written = new Set<string>();
  readonly #counters = new Map<string, Counter>();
  readonly #turn = new Semaphore(1);

  /** `connection` is its own. */
  constructor(
    private readonly dialect: Dialect<C>,
    private readonly connection: Connection<C>,
    private readonly options: SqlOptions,
    private readonly status: StepStatus,
    private readonly advice: Advice,
    keys: KeyConflicts | undefined,
    readonly syncs: boolean,
  ) {
    this.#keys = keys;
    this.proof = new ReplaceProof(options, dialect.normalize, status);
    const { replace, replaceWhere, period } = options;
    this.#part = replaceWhere === undefined ? undefined : new ReplacedPart(replaceWhere, period);
    this.replacement = replace ? connection.replace(this.proof, syncs, this.#part) : undefined;
  }

  /** `isDryRun`: no `expect` follows, which would find the refusals of `replace`. */
  plan(input: DeclaredTables, signal: AbortSignal, isDryRun = false): Promise<LoadPlan> {
    return this.#turn.run(async () => {
      try {
        const plan = await this.#readPlan(input, signal);
        this.#part?.notePlans(plan.tables);
        // A sync must know which table is refused. Its dry run compares, also for a role that only reads.
        if (this.syncs ? isDryRun : !isDryRun && plan.refusals.length === 0) return plan;
        const names = plan.tables.filter(({ action }) => action === "replace").map((it) => it.name);
        const refusal = await refusalOf(() => names.length > 0 && this.replacement?.inspect(names));
        return refusal === undefined ? plan : { ...plan, refusals: [...plan.refusals, refusal] };
      } catch (error) {
        throw this.dialect.toTableError(error);
      }
    });
  }

  async expect(tables: readonly TablePlan[], signal: AbortSignal): Promise<void> {
    this.isPlanned ||= tables.some(({ input }) => input !== undefined);
    for (const { requestedName, name } of tables) {
      if (name !== requestedName) this.otherNames.set(requestedName, name);
    }
    const { fixed } = this.options.table;
    const names = tables.map(({ name }) => name);
    const patches = new Map(tables.flatMap(({ name, patch }) => patch ? [[name, patch]] : []));
    const claimed = fixed === undefined ? names : [this.otherNames.get(fixed) ?? fixed];
    await this.#claim(claimed, signal, patches);
    for (const [name, { keptCount }] of patches) this.proof.noteWritten(name, keptCount);
    for (const table of tables) {
      await this.#follow(table.name, signal);
      for (const column of table.columns) await this.#retype(table.name, column, signal);
      const { lastId, shape: { key: [field] = [] } = {} } = table.input ?? {};
      if (lastId !== undefined && field !== undefined) {
        this.#counters.set(table.name, { field, lastId });
      }
      const shape = shapeOfPlan(table);
      const route = routeOf(table.input?.metadata ?? new Map(), table.name);
      if (this.options.create && shape) this.#declared.set(table.name, { shape, route });
    }
  }

  /** A row adds a column only for a value, but the copy of a table needs also those that have only nulls. */
  async addColumns(table: TablePlan, signal: AbortSignal): Promise<void> {
    const { shape, route } = this.#declared.get(table.name) ?? {};
    const isDue = table.action !== "create" &&
      table.columns.some(({ target }) => target.kind === "new");
    if (!isDue || shape === undefined || route === undefined) return;
    await this.#run(signal, async (session) => {
      await session.lock(table.name);
      const found = await session.readTable(table.name, undefined, false);
      const present = new TableShape(this.dialect, { ...this.options, table: table.name }, found)
        .columnsFor(shape);
      const columns = (await newColumnsOf(this.dialect, session, route, shape)).filter(({ name }) =>
        !present.has(name)
      );
      if (columns.length > 0) {
        await session.alter(table.name, found, { kind: "add", columns }, false);
      }
    });
  }

  /** Finds the tables that the plan of an earlier run has chosen, for its dead letters. */
  async planReplay(
    metadata: readonly ReadonlyMap<string, string>[],
    signal: AbortSignal,
  ): Promise<void> {
    const fresh = new Map(metadata.map((it) => [`${it.get("schema")}.${it.get("table")}`, it]));
    for (const [id, it] of fresh) {
      if (this.#replayed.has(id)) continue;
      const input = { tables: [{ metadata: it, shape: { fields: [], key: [] } }] };
      for (const { requestedName, name } of (await this.plan(input, signal)).tables) {
        if (name !== requestedName) this.otherNames.set(requestedName, name);
      }
      this.#replayed.add(id);
    }
  }

  get countsKeys(): boolean {
    return this.#keys !== undefined;
  }

  /** Call before the rows are written. Throws DecisionError. */
  checkKeys(rows: readonly (Row | undefined)[]): void {
    if (this.#keys === undefined || this.options.keepRow !== undefined) return;
    refuseConflicts(rows, this.isPlanned, this.advice);
  }

  /** Call with rows that are committed, all of one table. */
  async countKeys(rows: readonly Row[], table: TableShape<C> | undefined): Promise<void> {
    const [first] = rows;
    if (first === undefined || table === undefined) return;
    await this.#addKeys(first.table, table, {
      count: rows.length,
      recordAt: (index) => (rows[index] as Row).record,
      hashOf: (index) => hashOfRow(rows[index] as Row),
      valueOf(index, column) {
        const row = rows[index] as Row;
        if (table.key.length === 1) return row.key ?? "";
        return row.object.get(table.fieldsOf(row).get(column) ?? "") ?? "";
      },
    });
  }

  /** Call with a bulk that is committed. */
  async countBulkKeys(bulk: Bulk, table: TableShape<C>): Promise<void> {
    const rows = this.#keys && bulk.readCells();
    if (rows === undefined) return;
    const { names } = rows.form;
    const fields = table.fieldsOf(bulk.first);
    const places = new Map(table.keyColumns().map((it) => [it, names.indexOf(fields.get(it)!)]));
    await this.#addKeys(bulk.first.table, table, {
      count: rows.rowCount,
      recordAt: (index) => bulk.records.at(index),
      hashOf: cellHasher(rows),
      valueOf: (index, column) =>
        rows.jsonAt(index * names.length + (places.get(column) as number)),
    });
  }

  async #addKeys(name: string, table: TableShape<C>, rows: WrittenRows<C>): Promise<void> {
    const forms = table.keyColumns().map((column) => {
      const form = keyFormOf(this.dialect.valuesOf(column));
      return (index: number): string => form(rows.valueOf(index, column));
    });
    const keyAt = (index: number): string =>
      forms.length === 1 ? forms[0]!(index) : forms.map((form) => form(index)).join();
    const inputAt = (index: number): string | undefined =>
      inputOf(rows.recordAt(index), this.isPlanned);
    // The rows of a file follow each other, and reading the metadata of each would slow down a load.
    for (let start = 0; start < rows.count;) {
      const input = inputAt(start);
      const first = start;
      start = lowerBound(first + 1, rows.count, (index) => inputAt(index) === input);
      const keys = Array.from({ length: start - first }, (_, i) => keyAt(first + i));
      await this.#keys?.add({ table: name, input, keys, hashOf: (i) => rows.hashOf(first + i) });
    }
  }

  /** Call before each write. */
  async admit(names: readonly string[], signal: AbortSignal): Promise<void> {
    await this.#claim(names, signal);
    for (const name of names) this.#written.add(name);
  }

  get hasFiredTriggers(): boolean {
    return this.replacement?.firesTriggers?.() === true;
  }

  get acceptsTriggers(): boolean {
    return this.options.triggers === true;
  }

  get filledTargets(): string[] {
    return [...this.#written];
  }

  async prepare(): Promise<void> {
    const { signal } = new AbortController();
    this.repeatedKeyCount = await this.#keys?.finish(this.advice) ?? 0;
    for (const [name, { shape, route }] of this.#declared) {
      if (this.#written.has(name)) continue;
      await this.#run(signal, (session) => this.#create(session, route, shape));
    }
    await this.replacement?.check?.().catch((error: unknown) => {
      throw this.dialect.toTableError(error);
    });
  }

  async commit(): Promise<void> {
    await this.replacement?.commit().catch((error: unknown) => {
      throw this.dialect.toTableError(error);
    });
    this.hasCommitted = true;
    for (const name of this.#written.union(this.#counters)) {
      await this.connection.finishLoad?.(name, this.#counters.get(name));
    }
    if (this.replacement === undefined) return;
    for (const text of await this.connection.findUnsetCounters?.([...this.#claimed]) ?? []) {
      this.status.report({ kind: "warning", code: "database_setup", key: text, text });
    }
  }

  async close(): Promise<void> {
    this.#keys?.close();
    await this.replacement?.close();
    await this.connection.close();
  }

  #readPlan(input: DeclaredTables, signal: AbortSignal): Promise<LoadPlan> {
    const { dialect, options, connection } = this;
    const read = async (session: Session<C>): Promise<LoadPlan> => {
      const reader = new TargetReader(
        dialect,
        options,
        session,
        input.asksForData === true,
        this.advice,
        this.syncs,
      );
      const rules = await reader.readRules();
      const plan = planLoad(input, await reader.readTargets(input.tables, rules), rules);
      const changes = plan.tables.flatMap(({ name }) => reader.changes.get(name) ?? []);
      for (const [name, change] of reader.changes) this.#changes.set(name, change);
      const parts = [plan, reader.checkConversions(plan.tables), ...changes];
      return {
        tables: this.syncs ? plan.tables.map((it) => this.#withDefinition(it)) : plan.tables,
        ...messagesOf(parts.map((it) => ({ ...it, value: undefined }))),
      };
    };
    // Another source of the pipeline has started to replace, and holds the locks.
    const isHeld = this.replacement && this.#claimed.size > 0 && !dialect.commitsAlterations;
    if (isHeld) return this.#run(signal, read);
    return connection.inspect?.(signal, read) ?? connection.transaction(signal, read);
  }

  #withDefinition(plan: TablePlan): TablePlan {
    const change = this.#changes.get(plan.name);
    const definition = {
      isCreated: change?.isCreated ?? true,
      isCurrent: change?.alterations.length === 0,
      hasKey: change?.hasKey ?? (this.options.createKey && this.options.key.length === 0),
    };
    return { ...plan, definition };
  }

  /** Gives an emptied table the definition of its source. Outside a sync, one that refuses keeps its own. */
  async #follow(name: string, signal: AbortSignal): Promise<void> {
    const { alterations = [] } = this.#changes.get(name) ?? {};
    this.#changes.delete(name);
    const alter = (alteration: Alteration): Promise<void> =>
      this.#run(signal, async (session) => {
        await session.lock(name);
        const table = await session.readTable(name, undefined, false);
        await session.alter(name, table, alteration, false);
      });
    for (const alteration of alterations) {
      await alter(alteration).catch((error: unknown) => {
        if (this.syncs || !(error instanceof PermanentError)) throw error;
        const { message: text } = error;
        this.status.report({ kind: "warning", code: "type_doubtful", key: text, text });
      });
    }
  }

  #claim(
    given: readonly string[],
    signal: AbortSignal,
    patches: Patches = new Map(),
  ): Promise<void> {
    const { options: { replace, requireEmpty }, dialect: { normalize } } = this;
    if (!replace && !requireEmpty) return Promise.resolve();
    return this.#turn.run(async () => {
      const names = given.filter((name) => !this.#claimed.has(normalize(name)));
      if (names.length === 0) return;
      try {
        if (this.replacement === undefined) await this.#requireEmpty(names, signal);
        else this.#checkTriggers(await this.replacement.clear(names, patches), names);
      } catch (error) {
        throw this.dialect.toTableError(error);
      }
      for (const name of names) this.#claimed.add(normalize(name));
    });
  }

  /** A copy of several tables has what the triggers of its source have done. Throws DecisionError. */
  #checkTriggers(triggered: readonly string[], names: readonly string[]): void {
    if (this.options.triggers) return;
    for (const name of names.length > 1 || this.syncs ? triggered : []) {
      if (!this.replacement?.mutesTriggers?.()) {
        throw firingTriggers(`triggers of table ${name}`, "disable them", this.advice);
      }
      const cause = this.syncs ? "it is synced" : "several tables are replaced";
      this.status.report({
        kind: "warning",
        code: "database_setup",
        key: `triggers ${name}`,
        text:
          `triggers of table ${name} do not fire, since ${cause}; to let them fire, set triggers: true`,
        options: [["triggers", "true"]],
      });
    }
  }

  #requireEmpty(names: readonly string[], signal: AbortSignal): Promise<void> {
    return this.connection.transaction(signal, async (session) => {
      for (const name of names) {
        const { columns } = await session.readTable(name, undefined, false);
        if (columns.length > 0 && await session.hasRows(name)) {
          throw targetHasData(`table ${name}`, this.advice);
        }
      }
    });
  }

  #run<T>(signal: AbortSignal, body: (session: Session<C>) => Promise<T>): Promise<T> {
    return (this.replacement ?? this.connection).transaction(signal, body).catch(
      (error: unknown) => {
        throw this.dialect.toTableError(error);
      },
    );
  }

  async #retype(name: string, { target, type }: ColumnPlan, signal: AbortSignal): Promise<void> {
    if (target.kind !== "retyped") return;
    const place = `column "${target.name}" of table ${name}`;
    await this.#run(signal, async (session) => {
      const [wanted = ""] = await session.typesOf([narrowed({ name, type, isNullable: true })]);
      if (wanted === target.typeName) return;
      await session.lock(name);
      const table = await session.readTable(name, undefined, false);
      await session.alter(name, table, { kind: "retype", name: target.name, type: wanted }, false);
    }).catch((error: unknown) => {
      if (!(error instanceof PermanentError)) throw error;
      const text = `${place} cannot get the type of its new values: ` +
        `${messageOf(error.cause ?? error)}; alter it`;
      if (target.reason === "misfit") throw new PermanentError(text);
      this.status.report({ kind: "warning", code: "type_doubtful", key: `type of ${place}`, text });
    });
  }

  async #create(session: Session<C>, route: Route, shape: Shape): Promise<void> {
    const name = route.target;
    const { key: given, createKey } = this.options;
    const { fields } = shape;
    const names = fields.map(({ name }) => name);
    const key = given.length > 0 || !createKey
      ? given.map((it) => inAnyCase(names, it))
      : shape.key;
    // A transform can add the fields of the key.
    if (fields.length === 0 || !key.every((it) => names.includes(it))) return;
    await session.lock(name);
    const table = await session.readTable(name, undefined, false);
    if (table.columns.length > 0) return;
    const columns = await newColumnsOf(this.dialect, session, route, shape);
    await session.alter(name, table, { kind: "create", columns, key }, false);
  }
}

/** Undefined on a node. */
export function openJob<C extends Column>(
  dialect: Dialect<C>,
  connect: () => Connection<C>,
  options: SqlOptions,
  context: SinkContext,
): JobTables<C> | undefined {
  const { mode, journal, ending } = context;
  // A source of changes opens the sink too, only to read.
  const isInJob = isWhole(options, context) || mode.job !== undefined;
  if (!isInJob || context.stage === undefined) return undefined;
  // Only a source that reads each row once shows which keys the input repeats.
  const readsOnce = startsAfresh(mode) || journal?.countsKeys === true;
  const countsKeys = readsOnce && options.key.length > 0 && !options.deletes;
  const keys = countsKeys
    ? new KeyConflicts(context.spoolDir, options.keepRow !== undefined)
    : undefined;
  const syncs = options.replace && journal?.facts.rules.syncs === true;
  const { status } = context;
  const tables = new JobTables(dialect, connect(), options, status, adviceOf(mode), keys, syncs);
  if (ending) ending.output = tables;
  return tables;
}
