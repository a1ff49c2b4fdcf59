/** What a job does to the tables of a sink, before their first row and after their last. */
import { Semaphore } from "../../../base/concurrency.ts";
import { closestMatch, didYouMean } from "../../../base/config/mod.ts";
import type { Shape } from "../../../model/record/mod.ts";
import { isWhole, targetHasData, targetsOfTables } from "../../options/job_target.ts";
import {
  type InputTable,
  type JobOutput,
  PermanentError,
  type SinkContext,
  type StepStatus,
  StepUnavailableError,
} from "../../step.ts";
import type { Connection, Dialect, Replacement, Session } from "./dialect.ts";
import type { SqlOptions } from "./options.ts";
import { inAnyCase, valueRuleOf } from "./rows.ts";
import { type Column, TableShape } from "./table_shape.ts";
import { narrowed } from "./widening.ts";

/** It outlives the instances of its step. */
export class JobTables<C extends Column> implements JobOutput {
  /** Set with `replace`. All rows are written through it. */
  readonly replacement: Replacement<C> | undefined;
  /** Normalized names of the tables that were checked or emptied. */
  readonly #claimed = new Set<string>();
  /** The tables to create also without rows. */
  readonly #declared = new Map<string, Shape>();
  readonly #written = new Set<string>();
  readonly #turn = new Semaphore(1);

  /** `connection` is its own. */
  constructor(
    private readonly dialect: Dialect<C>,
    private readonly connection: Connection<C>,
    private readonly options: SqlOptions,
    private readonly status: StepStatus,
  ) {
    this.replacement = options.replace ? connection.replace() : undefined;
  }

  async expect(tables: readonly InputTable[], signal: AbortSignal): Promise<void> {
    const { options: { table: template, create }, dialect: { names, normalize } } = this;
    const targets = targetsOfTables(template, tables, valueRuleOf(template, names), normalize);
    for (const [name, table] of targets) {
      const error = (template.fixed === undefined ? names.checkTable(name, true) : undefined) ??
        names.checkNames(table?.shape.fields.map((field) => field.name) ?? []);
      if (error !== undefined) throw new PermanentError(error);
    }
    for (const table of tables) checkKey(this.options.key, table);
    await this.#claim([...targets.keys()], signal);
    for (const [name, table] of targets) {
      if (table === undefined) continue;
      if (needsColumnCheck(table)) {
        await this.#run(signal, (session) => this.#checkColumns(session, name, table));
      }
      if (create) this.#declared.set(name, table.shape);
    }
  }

  /** Call before each write. */
  async admit(names: readonly string[], signal: AbortSignal): Promise<void> {
    await this.#claim(names, signal);
    for (const name of names) this.#written.add(name);
  }

  /** Warns if `count` rows without a key are written again, after a commit with an unknown outcome. */
  async watchCommit<T>(
    count: number,
    transact: (body: (session: Session<C>) => Promise<T>) => Promise<T>,
    body: (session: Session<C>) => Promise<T>,
  ): Promise<T> {
    const { key, deletes, exactlyOnce } = this.options;
    let isSent = false;
    try {
      return await transact(async (session) => {
        const result = await body(session);
        isSent = true;
        return result;
      });
    } catch (error) {
      const canRepeat = isSent && key.length === 0 && !deletes && !exactlyOnce;
      const known = canRepeat ? this.dialect.toWriteError(error) : undefined;
      if (known instanceof StepUnavailableError && !(known instanceof PermanentError)) {
        this.status.report({
          kind: "warning",
          key: Symbol(),
          text:
            `a commit got no answer, so ${count} rows can be written twice; to rule that out, run ` +
            "the job again with replace or key",
        });
      }
      throw error;
    }
  }

  async prepare(): Promise<void> {
    const { signal } = new AbortController();
    for (const [name, shape] of this.#declared) {
      if (this.#written.has(name)) continue;
      await this.#run(signal, (session) => this.#create(session, name, shape));
    }
    await this.replacement?.check?.().catch((error: unknown) => {
      throw this.dialect.toTableError(error);
    });
  }

  async commit(): Promise<void> {
    await this.replacement?.commit().catch((error: unknown) => {
      throw this.dialect.toTableError(error);
    });
    for (const name of this.#written) await this.connection.finishLoad?.(name);
  }

  async close(): Promise<void> {
    await this.replacement?.close();
    await this.connection.close();
  }

  #claim(given: readonly string[], signal: AbortSignal): Promise<void> {
    const { options: { replace, requireEmpty }, dialect: { normalize } } = this;
    if (!replace && !requireEmpty) return Promise.resolve();
    return this.#turn.run(async () => {
      const names = given.filter((name) => !this.#claimed.has(normalize(name)));
      if (names.length === 0) return;
      try {
        if (this.replacement === undefined) await this.#requireEmpty(names, signal);
        else this.#warnOfTriggers(await this.replacement.clear(names), names);
      } catch (error) {
        throw this.dialect.toTableError(error);
      }
      for (const name of names) this.#claimed.add(normalize(name));
    });
  }

  #warnOfTriggers(triggered: readonly string[], names: readonly string[]): void {
    for (const name of names.length > 1 ? triggered : []) {
      const areMuted = this.replacement?.mutesTriggers?.();
      const text = areMuted
        ? `triggers of table ${name} do not fire, since several tables are replaced; to let them fire, set triggers: true`
        : `triggers of table ${name} fire, and can add to the rows that are copied; ` +
          "if the source has the same triggers, disable them in the target and run the job again";
      const options = areMuted ? [["triggers", "true"] as const] : [];
      this.status.report({ kind: "warning", key: `triggers ${name}`, text, options });
    }
  }

  #requireEmpty(names: readonly string[], signal: AbortSignal): Promise<void> {
    return this.connection.transaction(signal, async (session) => {
      for (const name of names) {
        const { columns } = await session.readTable(name, undefined, false);
        if (columns.length > 0 && await session.hasRows(name)) throw targetHasData(`table ${name}`);
      }
    });
  }

  async #run(signal: AbortSignal, body: (session: Session<C>) => Promise<void>): Promise<void> {
    await (this.replacement ?? this.connection).transaction(signal, body).catch(
      (error: unknown) => {
        throw this.dialect.toTableError(error);
      },
    );
  }

  /** The database would guess what the source has left open, or shift times, without a word. */
  async #checkColumns(session: Session<C>, name: string, input: InputTable): Promise<void> {
    const { dialect, options, status } = this;
    const found = await session.readTable(name, undefined, false);
    const table = new TableShape(dialect, { ...options, table: name }, found);
    for (const field of input.shape.fields) {
      const column = table.find(field.name);
      if (column === undefined) continue;
      const { type, hasEmptyString } = dialect.valuesOf(column);
      const place = `column "${column.name}" of table ${name}`;
      const doubt = input.ambiguities?.get(field.name);
      if (doubt !== undefined && !hasEmptyString) {
        const text = `${place} is not text, and in the input ${doubt.text}`;
        throw new PermanentError({ ...doubt, text });
      }
      if (type?.kind !== "timestamp" || field.type.kind !== "timestamp") continue;
      const [own] = await session.typesOf([{
        ...field,
        type: { ...field.type, hasZone: type.hasZone },
      }]);
      const [other] = await session.typesOf([field]);
      if (own === other || field.native !== undefined) continue;
      const change = type.hasZone
        ? "has a time zone, so times without one are taken for UTC"
        : "has no time zone, so times with one are converted to UTC";
      status.report({ kind: "warning", key: `zone of ${place}`, text: `${place} ${change}` });
    }
  }

  async #create(session: Session<C>, name: string, shape: Shape): Promise<void> {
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
    const types = await session.typesOf(fields.map(narrowed));
    const columns = fields.map(({ name }, i) => ({ name, type: types[i] as string }));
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
  const { mode, pipelineId, stageId } = context;
  // A source of changes opens the sink too, only to read.
  const isInJob = isWhole(options, context) || mode.job !== undefined;
  if (!isInJob || context.stage === undefined) return undefined;
  const tables = new JobTables(dialect, connect(), options, context.status);
  mode.job?.addOutput?.(pipelineId, stageId, tables);
  return tables;
}

function needsColumnCheck({ ambiguities, shape }: InputTable): boolean {
  const hasTimes = shape.fields.some(({ type, native }) => type.kind === "timestamp" && !native);
  return hasTimes || (ambiguities?.size ?? 0) > 0;
}

/** Otherwise every row would be a dead letter. */
function checkKey(key: readonly string[], { shape, metadata, isTransformed }: InputTable): void {
  const names = shape.fields.map(({ name }) => name);
  const missing = key.find((name) => !names.includes(inAnyCase(names, name)));
  if (missing === undefined || isTransformed || names.length === 0) return;
  throw new PermanentError(
    `${metadata.get("table") ?? "the input"} has no column ${JSON.stringify(missing)} for the key` +
      didYouMean(closestMatch(missing, names)),
  );
}

export function lacksParent(table: string, constraint: string, value: string): PermanentError {
  return new PermanentError(
    `nothing is replaced: a row of table ${table} refers to ${value}, which its foreign key ${constraint} ` +
      "does not find; correct the row, or copy the other table too",
  );
}

/** Emptying `table` would break or delete rows that the job does not replace. */
export function referredTo(table: string, referrer: string): PermanentError {
  return new PermanentError(
    `table ${table} cannot be replaced, since table ${referrer} has rows and a foreign key to it; ` +
      "replace both in one job, or update its rows by key",
  );
}
