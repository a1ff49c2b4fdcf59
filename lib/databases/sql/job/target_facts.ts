/** Reads what the plan of a job needs to know of its tables. It writes nothing. */
import { type Advice, STEP_ADVICE } from "../../../steps/advice.ts";
import type { Message, Warning } from "../../../base/mod.ts";
import type { FieldType } from "../../../model/record/mod.ts";
import { inAnyCase } from "../../../steps/names.ts";
import { targetHasData, targetsOfTables } from "../../../steps/options/job_target.ts";
import type {
  ExistingColumn,
  ExistingTable,
  InputTable,
  SinkRules,
  TargetFacts,
} from "../../../steps/plan/facts.ts";
import { familyOf } from "../../../steps/plan/families.ts";
import { shapeOfPlan, type TablePlan } from "../../../steps/plan/plan.ts";
import { refusalOf } from "../../../steps/plan/plan_files.ts";
import { PermanentError } from "../../../steps/step.ts";
import { findObjections, routeOf, type SourceColumn, sourceColumnsOf } from "../conversions.ts";
import type { Alteration, Dialect, NewColumn, Session } from "../dialect.ts";
import type { SqlOptions } from "../options.ts";
import { valueRuleOf } from "../rows.ts";
import { type Column, TableShape } from "../table_shape.ts";
import { findInSourceSchema } from "../table_spellings.ts";
import { compareDefinition, type DefinitionChange } from "./definition.ts";

const ISO_TIME = /^(\d{4}-\d\d-\d\d(T\d\d:\d\d:\d\d|$)|\d\d:\d\d:\d\d(\.\d+)?$)/;

export class TargetReader<C extends Column> {
  /** How the tables that are replaced by those of a database differ from them, by name. */
  readonly changes: Map<string, DefinitionChange> = new Map();
  /** The tables that were read, and keep their definition, by name. */
  readonly #shapes = new Map<string, TableShape<C>>();

  constructor(
    private readonly dialect: Dialect<C>,
    private readonly options: SqlOptions,
    private readonly session: Session<C>,
    /** See `DeclaredTables.asksForData`. */
    private readonly asksForData: boolean,
    private readonly advice: Advice = STEP_ADVICE,
    private readonly syncs = false,
  ) {}

  async readRules(): Promise<SinkRules> {
    const { dialect, options: { key, create, replace, replaceWhere, requireEmpty } } = this;
    const types: FieldType[] = [
      { kind: "timestamp", hasZone: true, precision: 6 },
      { kind: "timestamp", hasZone: false, precision: 6 },
      { kind: "string" },
    ];
    const [zoned, local, text] = await this.session.typesOf(
      types.map((type) => ({ name: "", type, isNullable: true })),
    );
    const adds = requireEmpty ? "refuse" : key.length > 0 ? "update" : "append";
    return {
      mode: replace ? "replace" : adds,
      ...replaceWhere !== undefined && { keepsRows: true },
      kind: "database",
      database: {
        dialect: dialect.name,
        key,
        creates: create,
        maxColumns: dialect.maxColumns,
        normalize: dialect.normalize,
        checkNames: (names) => dialect.names.checkNames(names, this.advice),
        retypesEmptied: !dialect.commitsAlterations,
        hasZones: zoned !== local,
        guessesDates: local !== text,
      },
    };
  }

  /** Throws PermanentError if two tables would share a target. */
  async readTargets(inputs: readonly InputTable[], rules: SinkRules): Promise<TargetFacts[]> {
    const { options: { table: template }, dialect: { names } } = this;
    const facts: TargetFacts[] = [];
    for (const [name, input] of this.#targetsOf(inputs)) {
      const text = template.fixed === undefined
        ? names.checkTable(name, true, this.advice)
        : undefined;
      if (text !== undefined) {
        facts.push({ input, name, tables: [], refusal: { text } });
        continue;
      }
      const otherName = this.#findOtherName(input);
      const tables: ExistingTable[] = [];
      for (const wanted of otherName === undefined ? [name] : [name, otherName]) {
        const exact = await this.#readTable(wanted, input, rules);
        if (exact !== undefined) tables.push(exact);
        for (const other of exact ? [] : await this.session.findSpellings?.(wanted) ?? []) {
          const table = await this.#readTable(other, input, rules);
          if (table !== undefined) tables.push(table);
        }
      }
      const refusal = tables.length === 0 && input !== undefined
        ? await findInSourceSchema(this.dialect, this.session, routeOf(input.metadata, name))
        : undefined;
      facts.push({ input, name, otherName, tables, refusal });
    }
    return facts;
  }

  /** Call after `readTargets`. Finds the columns whose values would change their meaning. */
  checkConversions(
    tables: readonly TablePlan[],
  ): { readonly refusals: Message[]; readonly warnings: Warning[] } {
    const { conversions } = this.dialect;
    const refusals: Message[] = [];
    const warnings: Warning[] = [];
    const sources: SourceColumn[] = [];
    for (const plan of tables) {
      const shape = shapeOfPlan(plan);
      if (shape === undefined || plan.input === undefined) continue;
      const route = routeOf(plan.input.metadata, plan.name);
      sources.push(...sourceColumnsOf(route, shape));
      const table = this.#shapes.get(plan.name);
      const found = table && findObjections(conversions, route, shape, table);
      refusals.push(...found?.refusals ?? []);
      warnings.push(...found?.warnings ?? []);
    }
    // A transform can add fields that the shape lacks.
    const isComplete = sources.length > 0 && tables.every((it) => !it.input?.isTransformed);
    for (const key of isComplete ? conversions?.findUnused(sources) ?? [] : []) {
      warnings.push({
        code: "option_doubtful",
        text: `convert has ${key}, but the input has no such table.column or type`,
      });
    }
    return { refusals, warnings };
  }

  #targetsOf(inputs: readonly InputTable[]): Map<string, InputTable | undefined> {
    const { options: { table }, dialect: { names, normalize } } = this;
    return targetsOfTables(table, inputs, valueRuleOf(table, names), normalize);
  }

  #findOtherName(input: InputTable | undefined): string | undefined {
    if (input?.otherName === undefined || this.options.table.fixed !== undefined) return undefined;
    const metadata = new Map(input.metadata).set("table", input.otherName.name);
    try {
      const [name] = this.#targetsOf([{ ...input, metadata }]).keys();
      return name && this.dialect.names.checkTable(name, true) === undefined ? name : undefined;
    } catch {
      // No table can have that name.
      return undefined;
    }
  }

  /** Undefined if there is no such table. */
  async #readTable(
    name: string,
    input: InputTable | undefined,
    rules: SinkRules,
  ): Promise<ExistingTable | undefined> {
    const { dialect, options, session } = this;
    const table = await session.readTable(name, undefined, false);
    if (table.columns.length === 0) return undefined;
    const shape = new TableShape(dialect, { ...options, table: name }, table);
    const { alterations = [] } = await this.#compare(name, shape, input) ?? {};
    if (alterations.every(({ kind }) => kind === "add")) this.#shapes.set(name, shape);
    const fields = [...input?.surveys?.keys() ?? []];
    const columns: ExistingColumn[] = [];
    for (const column of table.columns) {
      const { type, holds = holdsOf(type) } = dialect.valuesOf(column);
      const isCreated = shape.isCreated(column);
      const field = isCreated && holds === "text" ? inAnyCase(fields, column.name) : undefined;
      // Only for these columns do their values change the plan.
      const value = field !== undefined && mayBeTyped(input, field)
        ? await session.findValue(name, column.name)
        : undefined;
      const hasTimes = !rules.database?.guessesDates && ISO_TIME.test(value ?? "");
      columns.push({
        name: column.name,
        typeName: column.type,
        type,
        holds: hasTimes ? "time" : holds,
        isCreated,
        isEmpty: value === null,
      });
    }
    const refusal = await refusalOf(async () => {
      if (rules.mode === "refuse" && await session.hasRows(name)) {
        throw targetHasData(`table ${name}`, this.advice);
      }
    });
    const hasData = this.asksForData ? await this.#hasData(name) : undefined;
    const storedNames = columns.map((it) => it.name);
    const own = await session.readRules(name);
    const existing = { name, columns, storedNames, hasData, refusal, rules: own };
    // The plan of `replace` names new columns itself.
    return alterations.filter(({ kind }) => this.syncs || kind !== "add").reduce(altered, existing);
  }

  async #compare(
    name: string,
    table: TableShape<C>,
    input: InputTable | undefined,
  ): Promise<DefinitionChange | undefined> {
    const { dialect, options, session, advice, syncs } = this;
    if (input === undefined || !options.replace) return undefined;
    // The rows that stay need the definition that the table has.
    if (options.replaceWhere !== undefined) return undefined;
    if (!syncs && !input.shape.fields.some(({ native }) => native)) return undefined;
    const defined = { dialect, options, session, advice, name, table, input, syncs };
    const change = await compareDefinition(defined);
    this.changes.set(name, change);
    return change;
  }

  async #hasData(name: string): Promise<boolean> {
    try {
      return await this.session.hasRows(name);
    } catch (thrown) {
      const error = this.dialect.toTableError(thrown);
      if (thrown instanceof PermanentError || !(error instanceof PermanentError)) throw thrown;
      throw new PermanentError(
        `${error.message}; the check of the target reads it, so grant select, or add --append`,
      );
    }
  }
}

/** The rows are planned for the table as it is after its alterations. */
function altered(table: ExistingTable, alteration: Alteration): ExistingTable {
  const { columns, rules } = table;
  const created = ({ name, type }: NewColumn): ExistingColumn => {
    return {
      name,
      typeName: type,
      type: undefined,
      holds: "other",
      isCreated: true,
      isEmpty: true,
    };
  };
  switch (alteration.kind) {
    case "add":
      return { ...table, columns: [...columns, ...alteration.columns.map(created)] };
    case "retype":
      return {
        ...table,
        columns: columns.map((it) => it.name === alteration.name ? created(alteration) : it),
      };
    case "drop":
    case "allowNull": {
      const { kind, name } = alteration;
      return {
        ...table,
        columns: columns.filter((it) => kind !== "drop" || it.name !== name),
        rules: rules &&
          { ...rules, requiredColumns: rules.requiredColumns.filter((it) => it !== name) },
      };
    }
    default:
      return table;
  }
}

function holdsOf(type: FieldType | undefined): ExistingColumn["holds"] {
  if (type === undefined || type.kind === "time") return "other";
  if (type.kind === "string") return "text";
  return type.kind === "json" || type.kind === "list" ? type.kind : familyOf(type) ?? "other";
}

/** Whether the field has numbers or times, or may have them among other text. */
function mayBeTyped(input: InputTable | undefined, name: string): boolean {
  const { type } = input?.shape.fields.find((it) => it.name === name) ?? {};
  if (type === undefined) return false;
  const { hasValues, misfits } = input?.surveys?.get(name) ?? {};
  return type.kind !== "string" || (hasValues === true && !misfits?.has("time"));
}
