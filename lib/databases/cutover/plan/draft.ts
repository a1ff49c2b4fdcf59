/** A plan while its parts are added. */
import type {
  Difference,
  DifferenceTopic,
  LeftOut,
  Missing,
} from "../../../steps/capabilities/cutover/findings.ts";
import { columnOf, type Mapping, type Pair, pairOf } from "./pair.ts";
import { probeOf, type Use } from "./probes.ts";
import type {
  Column,
  Part,
  SourceSchema,
  Sql,
  TargetSchema,
} from "../../../steps/capabilities/cutover/schema.ts";
import { freeName, isPlainPart, qualify, rewrite, shellQuote } from "./sql.ts";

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
  /** The step reads no rows, so it can be tried early and rolled back. */
  readonly isInstant?: boolean;
  /** Selects the rows that make it fail. */
  readonly violations?: string | undefined;
  /** The columns of a foreign key in the target. Its `violations` can be extended by a condition on the child `c`. */
  readonly reference?: {
    readonly columns: readonly string[];
    readonly parentColumns: readonly string[];
  };
  /** Selects as `reason` why the statements would fail, if they cannot be tried. */
  readonly refusal?: string;
  /** The target can have such rows until the last step has repaired its tables. */
  readonly needsRepair?: boolean;
  /** What to do about such rows, if they are not wrong. */
  readonly remedy?: string | undefined;
};

/** Who has made the schema of the target: `source` means that both have one dialect. */
export type SchemaOrigin = "source" | "own" | "translated";

/** A table of the target. */
export type TargetState = {
  /** The id of the source's table. */
  readonly id: string;
  readonly sqlName: string;
  readonly isOwn: boolean;
  readonly isAnalyzed: boolean;
  /** Foreign keys of the source change its rows without the log. */
  readonly missesCascades: boolean;
  /** Whether cascades or triggers can change rows of the table without a record of the mirror. */
  readonly changesUnseen: boolean;
  /** The columns of both tables, as JSON. */
  readonly definition: string;
  /** The types of its columns. */
  readonly types: ReadonlyMap<string, string | undefined>;
  /** The columns that have the sink's comment. */
  readonly createdColumns: readonly string[];
};

/** A column that the target generates with another expression than the source. The names are the source's. */
export type Computed = {
  readonly table: string;
  readonly column: string;
  /** What to do if its values differ. */
  readonly remedy: string;
};

export type Plan = {
  /** In the order in which they run within their phase. */
  readonly steps: readonly PlanStep[];
  /** Keys that the target has, but has not enforced for the mirror. They have no statements. */
  readonly rechecks: readonly PlanStep[];
  /** Statements that are rolled back. If one fails, the plan has to be made again without it. */
  readonly probes: readonly string[];
  /** The worst come first, as in the next two. */
  readonly leftOut: readonly LeftOut[];
  /** The part of `leftOut` that can break an application. */
  readonly missing: readonly Missing[];
  readonly differences: readonly Difference[];
  /** Each prevents the cut-over. */
  readonly problems: readonly string[];
  /** The ids of the source's tables that have no copy yet. */
  readonly absent: readonly string[];
  readonly schemaOrigin: SchemaOrigin;
  /** The subjects of the steps that add translated objects to tables of the user's. */
  readonly additions: readonly string[];
  /** A trigger of the target fires for the mirror. */
  readonly hasFiringTrigger: boolean;
  readonly copies: readonly TargetState[];
  readonly computed: readonly Computed[];
};

export type PlanInput = {
  readonly pipelineId: string;
  /** The names and patterns of the missing objects that are accepted. */
  readonly accepted: readonly string[];
  /** No step alters a table of the user's. */
  readonly keepsSchema: boolean;
  readonly source: SourceSchema;
  readonly target: TargetSchema;
  readonly mappings: readonly Mapping[];
  /** The errors of the probes that have failed. */
  readonly refusals: ReadonlyMap<string, string>;
};

export class Draft {
  readonly steps: PlanStep[] = [];
  readonly rechecks: PlanStep[] = [];
  readonly probes: Set<string> = new Set();
  readonly leftOut: LeftOut[] = [];
  readonly differences: Difference[] = [];
  readonly computed: Computed[] = [];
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
      this.pairs.set(from.id, pairOf(mapping, from, to, source.isForeign));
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

  /** Whether the table stays as it is, whatever steps are added for it. */
  keeps({ isOwn }: Pair): boolean {
    return isOwn && this.input.keepsSchema;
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

  /** Whether the target has all these columns. If not, `part` is named as left out. */
  hasColumns(pair: Pair, part: Part, columns: readonly string[]): boolean {
    const lacking = columns.find((it) => !pair.names.has(it));
    if (lacking === undefined) return true;
    this.leaveOut(pair, part, `column ${lacking} is not the same in the target`);
    return false;
  }

  /**
   * The text for the target; undefined if `part` is left out. With `use`, a text that is not the source's own is
   * tried there. `result`: the column that gets the value.
   */
  render(pair: Pair, part: Part, sql: Sql, use?: Use, result?: Column): string | undefined {
    if (!this.hasColumns(pair, part, sql.columns)) return undefined;
    const lacking = sql.needs.find((it) => !this.objects.has(it));
    if (lacking !== undefined) {
      return this.leaveOut(pair, part, `it needs ${lacking}; create that in the target first`);
    }
    const used = new Map(sql.columns.map((it) => [it, pair.names.get(it) ?? it]));
    const value = rewrite(sql.text, used, this.sequences, (name, quoted, at) => {
      const conversion = pair.conversions.get(name);
      if (use?.kind === "index" && isPlainPart(sql.text, at)) return undefined;
      return conversion && `(${conversion.toSource(quoted)})`;
    });
    const text = result === undefined ? value : convert(pair, result, value);
    const isConverted = text !== value || sql.columns.some((it) => pair.conversions.has(it));
    if (use === undefined || !(sql.isTranslated || isConverted)) return text;
    const columns = Array.from(used, ([name, own]) => {
      const { type } = columnOf(pair, name) ?? pair.from.columns.find((it) => it.name === name) ??
        {};
      return { name: own, type: type?.text ?? "text" };
    });
    const probe = probeOf(use, text, columns, this.input.target.mayCreateTemporary);
    const refusal = this.input.refusals.get(probe);
    if (refusal !== undefined) {
      return this.leaveOut(pair, part, `the target refuses ${text}: ${refusal}`);
    }
    this.probes.add(probe);
    return text;
  }

  leaveOut({ from }: Pair, { topic, what }: Part, reason: string): undefined {
    this.leftOut.push({ topic, name: `${what} of table ${from.id}`, reason });
  }

  differ(topic: DifferenceTopic, name: string, reason: string): void {
    this.differences.push({ topic, name, reason });
  }

  /** The command that reads the table again, for a message. */
  rereadOf({ from }: Pair): string {
    return rereadOf(this.input.pipelineId, from.id);
  }
}

export function rereadOf(pipelineId: string, table: string): string {
  return `\`reread ${pipelineId} ${/^[\w.]+$/.test(table) ? table : shellQuote(table)}\``;
}

/** Gives a value of the source's column the type that the column has in the target. */
function convert(
  pair: Pair,
  { name, type, plainType = type?.text }: Column,
  value: string,
): string {
  const conversion = pair.conversions.get(name);
  if (conversion === undefined) return value;
  const bit = /^'?([01])'?$/.exec(value)?.[1];
  if (bit !== undefined && columnOf(pair, name)?.type?.text === "boolean") {
    return String(bit === "1");
  }
  return `(${conversion.toTarget(`((${value})::${plainType})`)})`;
}
