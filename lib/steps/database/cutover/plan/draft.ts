/** A plan while its parts are added. */
import type { Column, SourceSchema, Sql, Table, TargetSchema } from "./schema.ts";
import { freeName, qualify, quoteName, rewrite } from "./sql.ts";

/**
 * `prepare`: safe while changes flow. `final`: can refuse or slow down changes, so these are one
 * transaction after the last change. `counter`: sets a sequence.
 */
export type Phase = "prepare" | "final" | "counter";

export type PlanStep = {
  readonly phase: Phase;
  /** Such as `index orders_day of table public.orders`. */
  readonly subject: string;
  /** The ids of the source's tables whose rows it depends on. */
  readonly tables: readonly string[];
  /** In the phase `prepare`, each is a transaction. */
  readonly statements: readonly string[];
  /** Removes what a failure leaves behind. */
  readonly undo?: string | undefined;
  /** It reads no rows, so it can be tried early and rolled back. */
  readonly isInstant?: boolean;
  /** Selects the rows that make it fail. */
  readonly violations?: string | undefined;
};

export type Plan = {
  /** In the order in which they run within their phase. */
  readonly steps: readonly PlanStep[];
  /** Foreign keys that the target has, but has not enforced for the mirror. They have no statements. */
  readonly rechecks: readonly PlanStep[];
  /** Queries that read no table. If one fails, the plan has to be made again without it. */
  readonly probes: readonly string[];
  readonly leftOut: readonly string[];
  readonly differences: readonly string[];
  /** Each prevents the cut-over. */
  readonly problems: readonly string[];
  /** The ids of the source's tables that have no copy yet. */
  readonly absent: readonly string[];
};

/** A table of the source and its copy. */
export type Mapping = {
  readonly source: string;
  readonly target: string;
  /** Names in the target by those in the source, for the columns that no transform changes. */
  readonly names: ReadonlyMap<string, string>;
  /** The other columns that the source delivers. */
  readonly changed: readonly string[];
};

export type PlanInput = {
  readonly source: SourceSchema;
  readonly target: TargetSchema;
  readonly mappings: readonly Mapping[];
  /** The errors of the probes that have failed. */
  readonly refusals: ReadonlyMap<string, string>;
};

export type Pair = {
  readonly from: Table;
  readonly to: Table;
  /** As in `Mapping`. Generated columns are added, and those that lack their type are removed. */
  readonly names: Map<string, string>;
  readonly changed: readonly string[];
  /** Of `to`, in statements and in messages. */
  readonly sqlName: string;
  readonly label: string;
};

export class Draft {
  readonly steps: PlanStep[] = [];
  readonly rechecks: PlanStep[] = [];
  readonly probes: Set<string> = new Set();
  readonly leftOut: string[] = [];
  readonly differences: string[] = [];
  readonly problems: string[] = [];
  /** By the id of the source's table. */
  readonly pairs: Map<string, Pair> = new Map();
  /** The ids of the objects that the target has or gets. */
  readonly objects: Set<string>;
  /** The names of the source's sequences in the target. */
  readonly sequences: Map<string, string> = new Map();
  /** The phase for triggers and foreign keys. */
  readonly triggerPhase: Phase;
  readonly #names: Set<string>;

  constructor(readonly input: PlanInput) {
    const { source, target, mappings } = input;
    this.objects = new Set(target.objects.map(({ id }) => id));
    this.#names = new Set(target.names.map(qualify));
    this.triggerPhase = target.whyTriggersFire === undefined ? "prepare" : "final";
    const sources = new Map(source.tables.map((it) => [it.id, it]));
    const targets = new Map(target.tables.map((it) => [it.id, it]));
    for (const mapping of mappings) {
      const from = sources.get(mapping.source);
      const to = targets.get(mapping.target);
      if (from === undefined || to === undefined) {
        this.problems.push(
          `table ${mapping.source} is not in the target yet; wait until the mirror has read it`,
        );
        continue;
      }
      this.pairs.set(from.id, {
        from,
        to,
        names: new Map(mapping.names),
        changed: mapping.changed,
        sqlName: qualify(to),
        label: `table ${to.schema}.${to.name}`,
      });
    }
  }

  add(
    phase: Phase,
    pair: Pair,
    what: string,
    statements: readonly string[],
    more: Partial<PlanStep> = {},
  ): void {
    const subject = `${what} of ${pair.label}`;
    this.steps.push({ phase, subject, tables: [pair.from.id], statements, ...more });
  }

  /** Reserves a name for an index or sequence. */
  takeName(schema: string, wanted: string, isFree: (name: string) => boolean = () => true): string {
    const name = freeName(wanted, (it) => !this.hasName(schema, it) && isFree(it));
    this.#names.add(qualify({ schema, name }));
    return name;
  }

  hasName(schema: string, name: string): boolean {
    return this.#names.has(qualify({ schema, name }));
  }

  /** The column of the target that has the values of this one. */
  columnOf({ names, to }: Pair, name: string): Column | undefined {
    const own = names.get(name);
    return to.columns.find((it) => it.name === own);
  }

  /** Whether the target has all these columns. If not, `what` is named as left out. */
  hasColumns(pair: Pair, what: string, columns: readonly string[]): boolean {
    const lacking = columns.find((it) => !pair.names.has(it));
    if (lacking === undefined) return true;
    this.leaveOut(pair, what, `column ${lacking} is not the same in the target`);
    return false;
  }

  /**
   * The text for the target; undefined if `what` is left out. `probe` makes a select list of the text,
   * which fails if the target does not understand it.
   */
  render(pair: Pair, what: string, sql: Sql, probe?: (text: string) => string): string | undefined {
    if (!this.hasColumns(pair, what, sql.columns)) return undefined;
    const lacking = sql.needs.find((it) => !this.objects.has(it));
    if (lacking !== undefined) {
      return this.leaveOut(pair, what, `it needs ${lacking}; create that in the target first`);
    }
    const used = new Map(sql.columns.map((it) => [it, pair.names.get(it) ?? it]));
    const text = rewrite(sql.text, used, this.sequences);
    if (!sql.isTranslated || probe === undefined) return text;
    const row = Array.from(used, ([name, own]) => {
      const { type } = this.columnOf(pair, name) ?? pair.from.columns.find((it) =>
        it.name === name
      ) ?? {};
      return `null::${type?.text ?? "text"} as ${quoteName(own)}`;
    });
    const query = `select ${probe(text)} from (select ${row.join(", ")}) t limit 0`;
    const refusal = this.input.refusals.get(query);
    if (refusal !== undefined) {
      return this.leaveOut(pair, what, `the target refuses ${text}: ${refusal}`);
    }
    this.probes.add(query);
    return text;
  }

  leaveOut({ from }: Pair, what: string, reason: string): undefined {
    this.leftOut.push(`${what} of table ${from.id}: ${reason}`);
  }
}
