/** Makes one table ready for rows: creates it, follows the definition of its source, and checks its columns. */
import type { Advice } from "../../steps/advice.ts";
import type { Field, Shape } from "../../model/record/mod.ts";
import { inAnyCase, lettersOf } from "../../steps/names.ts";
import { isPartOfSourceName } from "../../steps/options/job_target.ts";
import { PermanentError, type StepStatus } from "../../steps/step.ts";
import type { MirrorSink } from "../../steps/capabilities/mirror_ports.ts";
import { keyForNewTable } from "./changes.ts";
import {
  findObjections,
  type Route,
  routeOf,
  sourceColumnOf,
  sourceColumnsOf,
} from "./conversions.ts";
import { declaredFor, roundedFields } from "./declarations.ts";
import type { Alteration, Dialect, NewColumn, Note, Session } from "./dialect.ts";
import {
  asRead,
  definitionOf,
  findReusedColumns,
  findUniqueKey,
  hasEarlierName,
  inTableCase,
  leftBehind,
  parseDefinition,
  planMigration,
  unsettled,
} from "./migration.ts";
import { describeMisfit, foldNewColumns, typesFor } from "./mirror_plan.ts";
import type { SqlOptions } from "./options.ts";
import type { Row } from "./rows.ts";
import { type Column, TableShape } from "./table_shape.ts";
import { narrowed, type Widening } from "./widening.ts";

export type Known<C extends Column> = {
  readonly shape: TableShape<C>;
  /** The definition of the source's table that this one was last migrated to. */
  readonly definition: string | undefined;
  /** The table has just been created again without its rows, or a column lacks the values of its field. */
  readonly hasLostRows?: boolean;
};

/** Whether the source of the row has a table with this name now. */
export type IsInSource = (row: Row, sqlName: string) => Promise<boolean>;

/** Returns the owner of the notes in `conveyor_tables`. */
export function ownerOf({ pipelineId, table }: MirrorSink): string {
  return `${pipelineId} ${table}`;
}

type Target<C extends Column> = {
  readonly dialect: Dialect<C>;
  readonly options: SqlOptions;
  readonly pipelineId: string;
  readonly status: StepStatus;
  readonly advice: Advice;
  readonly canReadAgain: (() => boolean) | undefined;
  readonly session: Session<C>;
  readonly name: string;
  readonly isInSource: IsInSource;
};

export class Preparation<C extends Column> {
  #table!: TableShape<C>;
  readonly #shape: Shape | undefined;

  constructor(
    readonly target: Target<C>,
    private readonly rows: readonly [Row, ...Row[]],
    private readonly known: Known<C> | undefined,
  ) {
    this.#shape = rows[0].shape;
    if (known !== undefined) this.#table = known.shape;
  }

  /** `followed`: columns that are gone now were renamed or dropped by the source. */
  async read(after?: "altered" | "followed"): Promise<void> {
    const { session, dialect, options, name } = this.target;
    const previous: TableShape<C> | undefined = this.#table;
    const table = await session.readTable(
      name,
      after ? undefined : previous?.table,
      this.rows[0].isChange,
    );
    const isSameSource = this.#shape === undefined ||
      definitionOf(this.#shape) === this.known?.definition;
    if (table === previous?.table && isSameSource) return;
    const wanted = this.#shape?.table === undefined ? previous?.key ?? [] : this.#shape.key;
    const key = findUniqueKey(table, wanted, options) ??
      options.key;
    const seen = after === "followed" ? undefined : previous;
    this.#table = new TableShape(dialect, { ...options, key, table: name }, table, seen);
  }

  async run(widening: Widening<C> | undefined): Promise<Known<C>> {
    const { session, options, name } = this.target;
    const shape = this.#shape;
    const definition = shape && definitionOf(shape);
    const isCurrent = definition === this.known?.definition && this.#table.columns.length > 0;
    const hasLostRows = shape !== undefined && definition !== undefined && !isCurrent &&
      await this.#migrate(asRead(shape), definition);
    if (!options.create) await this.#refuseMissing();
    // The types of the source suffice for a new table, also if all values are null.
    const isNew = this.#table.columns.length === 0 && shape !== undefined &&
      this.rows[0].op === "upsert";
    if (this.#table.missingFor(this.rows, this.target.advice).size > 0 || isNew) {
      // Other connections may be adding the same columns.
      await session.lock(name);
      await this.read();
      if (definition === undefined) this.#warnIfDropped();
      await this.#addMissing();
    }
    await widening?.apply(session, name, () => this.read("altered").then(() => this.#table));
    if (this.#table !== this.known?.shape || !isCurrent) this.#checkMeanings();
    return { shape: this.#table, definition: definition ?? this.known?.definition, hasLostRows };
  }

  /** Only a mirror can ask its source for the rows again. */
  #warnIfDropped(): void {
    const { name, status, advice, canReadAgain } = this.target;
    if (this.#table.columns.length > 0 || !this.known?.shape.columns.length) return;
    const remedy = canReadAgain?.() ? advice.startAgain : "restore them, or send them again";
    status.report({
      kind: "warning",
      code: "target_lost_rows",
      isEvent: true,
      key: `dropped ${name}`,
      text:
        `table ${name} was dropped or renamed, and is created again without its earlier rows; ` +
        `if you need them, ${remedy}`,
    });
  }

  get #route(): Route {
    return routeOf(this.rows[0].record.metadata, this.target.name);
  }

  #checkMeanings(): void {
    const { dialect: { conversions }, status } = this.target;
    if (this.#shape === undefined) return;
    const { refusals, warnings } = findObjections(
      conversions,
      this.#route,
      this.#shape,
      this.#table,
    );
    if (refusals.length > 0) {
      throw new PermanentError(refusals.map(({ text }) => text).join("; also "));
    }
    this.#refuseGuessedTimes(this.#shape);
    // The plan of a job reports unused keys. A transform can add a field that the shape lacks.
    const sources = this.rows[0].isChange ? sourceColumnsOf(this.#route, this.#shape) : [];
    const { names } = this.rows[0];
    for (const key of conversions?.findMisspelled(sources) ?? []) {
      if (names.some((name) => key.endsWith(`.${name}`))) continue;
      warnings.push({
        code: "option_doubtful",
        text: `convert has ${key}, but that table has no such column`,
      });
    }
    for (const message of warnings) {
      status.report({ kind: "warning", key: message.text, ...message });
    }
  }

  /** 0.3.0 made a column of times for strings that looked like them. It would drop their offsets. */
  #refuseGuessedTimes(shape: Shape): void {
    const { dialect, options, name: table, pipelineId } = this.target;
    if (shape.table === undefined || !dialect.convertsValues) return;
    const columns = this.#table.columnsFor(shape);
    const { name } = sourceColumnsOf(this.#route, shape).find((source) => {
      const column = columns.get(source.name);
      return column !== undefined && source.isStored && source.field?.type.kind === "string" &&
        this.#table.isCreated(column) && dialect.valuesOf(column).type?.kind === "timestamp" &&
        declaredFor(options.convert, source).size === 0;
    }) ?? {};
    if (name === undefined) return;
    const retype = { kind: "retype", name, type: dialect.guessedTypes.string } as const;
    throw new PermanentError(
      `column "${name}" of table ${table} has times, but the source has strings; to keep the ` +
        `strings, run \`${dialect.statementOf(table, this.#table.table, retype)}\`, then ` +
        `\`verify ${pipelineId} --repair\`; to keep the times, ` +
        this.target.advice.declare(`${table}.${name}`, "none"),
    );
  }

  /** Returns whether the table has lost its rows. */
  async #migrate(shape: Shape, definition: string): Promise<boolean> {
    const { session, dialect, options, pipelineId, name } = this.target;
    const owner = ownerOf({ pipelineId, table: options.table.source });
    if (options.create) await session.lock(name);
    const about = { name, text: JSON.stringify(shape.table?.id ?? "") };
    const notes = options.create ? await session.readNotes(owner, about) : [];
    await this.read();
    let note = notes.find((it) => it.name === name);
    const [{ record, op }] = this.rows;
    const earlier = notes.filter((it) => it.name !== name && hasEarlierName(it, shape));
    const wasFilled = note !== undefined || earlier.length > 0 ||
      record.change.op !== "read";
    if (this.#table.columns.length === 0) note = await this.#followRename(earlier[0]);
    else if (dialect.commitsAlterations) note ??= await this.#findInterruptedRename(earlier[0]);
    for (const it of note?.name === earlier[0]?.name ? [] : earlier) {
      // Other tables of a template can still follow.
      if (this.#isNamedBySource) await session.writeNote(owner, leftBehind(it), it.name);
    }
    if (dialect.commitsAlterations && note !== undefined && note.name !== name) {
      // A repeat of this migration finds the table under its new name, and must find the note there.
      await session.writeNote(owner, { ...note, name }, note.name);
      note = { ...note, name };
    }
    let hasLostRows = this.#table.columns.length === 0 && wasFilled && op !== "truncate" &&
      shape.table?.isComplete === true;
    if (this.#table.columns.length > 0) {
      this.#checkKey(shape);
      const before = parseDefinition(note?.definition ?? this.known?.definition);
      const types = await typesFor(dialect, session, this.#route, shape, this.#table);
      const { table } = this.#table;
      const spelled = inTableCase(shape, before, this.#table);
      const mayRound = roundedFields(options.convert, this.#route);
      const migration = { dialect, table, types, options, mayRound, ...spelled };
      const plan = planMigration(migration);
      const meanwhile = dialect.commitsAlterations && before && unsettled(before, shape, plan);
      if (meanwhile && note !== undefined) {
        await session.writeNote(owner, { name, definition: meanwhile }, note.name);
        note = { name, definition: meanwhile };
      }
      // Without a note, the source may not know either that the column is new.
      const lacksValues = before === undefined && wasFilled &&
        this.#table.missingColumns(this.rows).size > 0;
      await this.#alter(plan, true);
      for (const column of findReusedColumns(migration)) this.#warnOfReuse(column);
      const isNew = (field: string) => {
        const id = shape.fields.find(({ name }) => name === field)?.id;
        return before?.fields.every((it) => it.name !== field && it.id !== id);
      };
      // A note without fields is left by renames that were interrupted.
      hasLostRows = shape.table?.isComplete === true &&
        (lacksValues || before?.fields.length === 0 ||
          plan.some((it) => it.kind === "retype" && isNew(it.name)));
    } else if (options.create) {
      // After a crash, a table without a note would pass for the user's, and keep its types.
      if (dialect.commitsAlterations) {
        await session.writeNote(owner, { name, definition }, note?.name ?? name);
        note = { name, definition };
      }
      await this.#addMissing();
    }
    if (options.create && this.#table.columns.length > 0 && note?.definition !== definition) {
      await session.writeNote(owner, { name, definition }, note?.name ?? name);
    }
    return hasLostRows;
  }

  #warnOfReuse(column: string): void {
    const { name, status } = this.target;
    status.report({
      kind: "warning",
      code: "target_layout",
      key: `reused ${name} ${column}`,
      text:
        `column "${column}" of table ${name} had the values of a dropped column, and gets those of ` +
        "the new one with its name; to keep such values, rename their column in the sink beforehand",
    });
  }

  get #isNamedBySource(): boolean {
    return this.target.options.table.expressions.every(isPartOfSourceName);
  }

  /**
   * Returns the note if its table has got the new name. An online schema change gives the old name to another table
   * at once: the copy then stays, with its indexes and views.
   */
  async #followRename(note: Note | undefined): Promise<Note | undefined> {
    if (note === undefined) return undefined;
    const { session, name, isInSource } = this.target;
    const old = await session.readTable(note.name, undefined, false);
    if (old.columns.length === 0) return note;
    if (await isInSource(this.rows[0], parseDefinition(note.definition)?.name ?? "")) {
      return undefined;
    }
    await session.alter(note.name, old, { kind: "renameTable", to: name }, false);
    await this.read("followed");
    return note;
  }

  /** Returns the note if its table is gone: a migration has renamed the table, and ended before it moved the note. */
  async #findInterruptedRename(note: Note | undefined): Promise<Note | undefined> {
    if (note === undefined) return undefined;
    const old = await this.target.session.readTable(note.name, undefined, false);
    return old.columns.length === 0 ? note : undefined;
  }

  #checkKey({ key, table }: Shape): void {
    const { options, name } = this.target;
    const isPart = options.key.length > 0 && options.key.length < key.length &&
      options.key.every((it) => key.includes(it));
    if (!options.deletes || !isPart) return;
    throw new PermanentError(
      `table ${table?.name} has the key (${key.join(", ")}), so its rows would overwrite each ` +
        `other in ${name}; remove the option key, or add the other columns to it`,
    );
  }

  /** A mirror's error has the statement that would add what is missing. */
  async #refuseMissing(): Promise<void> {
    const shape = this.#shape;
    const table = this.#table;
    if (shape?.table === undefined) return;
    const needed = table.missingColumns(this.rows);
    if (needed.size === 0 && table.columns.length > 0) return;
    await this.#addMissing();
  }

  async #addMissing(): Promise<void> {
    const { session, dialect, options } = this.target;
    const { rows } = this;
    const shape = this.#shape;
    const table = this.#table;
    const isNew = table.columns.length === 0;
    const needed = options.create
      ? table.missingFor(rows, this.target.advice)
      : table.missingColumns(rows);
    const names = new Set(isNew && shape ? asRead(shape).fields.map(({ name }) => name) : []);
    const fields = new Map<string, Field>();
    for (const some of needed.size === 0 ? [shape] : new Set(rows.map((row) => row.shape))) {
      for (const it of some?.fields ?? []) if (!fields.has(it.name)) fields.set(it.name, it);
    }
    for (const name of isNew ? rows[0].names : []) {
      if (needed.has(name) || fields.has(name)) names.add(name);
    }
    for (const name of needed.keys()) names.add(name);
    const typed = [...names].flatMap((name) => fields.get(name) ?? []);
    const types = await session.typesOf(typed.map(narrowed));
    const columns = Array.from(names, (name): NewColumn => {
      const source = sourceColumnOf(this.#route, shape, name, fields.get(name));
      const type = dialect.conversions?.forNewColumn(source)?.type ??
        types[typed.findIndex((it) => it.name === name)];
      return { name, type: type ?? dialect.guessedTypes[needed.get(name) ?? "string"] };
    });
    if (columns.length === 0) return;
    if (!isNew) return await this.#alter([{ kind: "add", columns }]);
    const isKnown = shape !== undefined && (shape.key.length > 0 || shape.table?.hasKey === false);
    const key = options.key.length > 0 || !(options.deletes || options.createKey)
      ? options.key.map((name) => names.has(name) ? name : inAnyCase([...names], name))
      : isKnown || !options.deletes
      ? shape?.key ?? []
      : keyForNewTable(rows);
    // A delete or truncate lacks the fields that a transform adds to the key.
    const isComplete = key.every((name) => columns.some((it) => it.name === name)) &&
      (isKnown || key.length > 0 || !options.deletes);
    if (needed.size > 0 || isComplete) await this.#alter([{ kind: "create", columns, key }]);
  }

  /** The column that the application reads would stay null beside the new one. */
  #refuseTwins(added: readonly NewColumn[]): void {
    const filled = new Set(this.#table.columnsFor(this.#shape as Shape).values());
    const unused = this.#table.columns.filter((it) =>
      !filled.has(it) && !this.#table.isCreated(it)
    );
    for (const { name } of added) {
      const twin = unused.find((it) => lettersOf(it.name) === lettersOf(name));
      if (twin === undefined) continue;
      throw new PermanentError(
        `table ${this.target.name} has the column "${twin.name}", but the source has "${name}"; ` +
          "give it that name with a `rename` step, or add the column to the table",
      );
    }
  }

  async #alter(alterations: readonly Alteration[], follows = false): Promise<void> {
    const { session, dialect, options, name } = this.target;
    const source = this.#shape?.table;
    if (alterations.length > 0 && !options.create) {
      const { table } = this.#table;
      const advised = foldNewColumns(alterations, this.#shape?.fields ?? [], table);
      throw new PermanentError(describeMisfit(dialect, name, table, source?.name, advised));
    }
    for (const alteration of alterations) {
      if (alteration.kind === "add" && source !== undefined) this.#refuseTwins(alteration.columns);
      await session.alter(name, this.#table.table, alteration, source?.isComplete === true);
      await this.read(follows ? "followed" : "altered");
    }
  }
}
