/** Compares a table of a snapshot with its target, and says what a sync must write. */
import type { Shape } from "../../model/record/mod.ts";
import type {
  CopiedTable,
  Key,
  RowReader,
  TargetLayout,
} from "../../steps/capabilities/mirror_ports.ts";
import type { TableDefinition, TablePatch } from "../../steps/plan/plan.ts";
import { PermanentError } from "../../steps/step.ts";
import { ComparedTable, pairUp } from "../mirror/compared_table.ts";
import { type DifferingRows, inPages, RowComparison } from "../mirror/differing_rows.ts";
import { toRecordKey } from "../mirror/keys.ts";
import { isEqualAsWhole } from "../mirror/whole_table.ts";
import type { SnapshotRows } from "./snapshot.ts";

/** The table of a sink that gets each row of the source. */
export type ComparableTarget = TableDefinition & {
  describe(shape: Shape): Promise<TargetLayout>;
  read<T>(task: (reader: RowReader) => Promise<T>): Promise<T>;
};

/** What the columns that steps change have shown. The keys are in the notation of the source, and of the target. */
export type SteppedRows = {
  readonly unequal: readonly { readonly key: Key; readonly copied: Key }[];
  /** The number of rows that are in both tables. */
  readonly foundCount: number;
};

export type RowCounts = {
  readonly added: number;
  readonly changed: number;
  readonly deleted: number;
};

export type Difference =
  | { readonly kind: "equal" }
  /** Which rows differ is not known. */
  | { readonly kind: "unknown" }
  /** `patch` and `conditions` select the rows to delete in the target, and to read in the source. */
  | {
    readonly kind: "rows";
    readonly counts: RowCounts;
    readonly keys: readonly Key[];
    readonly patch: TablePatch;
    readonly conditions: readonly string[];
  };

export const UNKNOWN: Difference = { kind: "unknown" };

const KEYS_PER_STATEMENT = 1_000;
const NESTED: readonly string[] = ["json", "list", "object"];

export class TableComparison {
  /** Only the columns of `shape` are compared. */
  constructor(
    private readonly source: SnapshotRows,
    private readonly shape: Shape,
    private readonly target: ComparableTarget,
  ) {}

  /** Throws PermanentError if the tables cannot be compared. */
  async findDifference(
    maxKeys: number,
    compareStepped?: () => Promise<SteppedRows | undefined>,
  ): Promise<Difference> {
    const { source: { reader }, target } = this;
    const compared = target.isCurrent ? await this.#pairUp() : undefined;
    if (compared === undefined) return UNKNOWN;
    if (compared.own.key.length === 0) {
      return !compareStepped && await isEqualAsWhole(reader, compared)
        ? { kind: "equal" }
        : UNKNOWN;
    }
    let found = await new RowComparison(reader, compared).findDiffering(maxKeys);
    if (found && compareStepped) found = addStepped(found, await compareStepped());
    if (found === undefined || found.read.length > maxKeys) return UNKNOWN;
    if (found.read.length + found.removed.length === 0) return { kind: "equal" };
    return await this.#toDifference(compared, found);
  }

  /** Call it after the commit. Returns how the target differs in the rows of `keys`, or else in a sample. */
  async checkRows(keys: readonly Key[] | undefined): Promise<string | undefined> {
    const compared = this.#key.length > 0 ? await this.#pairUp() : undefined;
    if (compared === undefined || compared.own.key.length === 0) return undefined;
    return await this.#describe(compared, keys);
  }

  /** Checks all rows in the way of `checkRows`. */
  async checkTable(): Promise<string | undefined> {
    const { reader } = this.source;
    const compared = await this.#pairUp();
    if (compared === undefined) return undefined;
    const text = "the target has other rows after the sync; check its types and its triggers";
    if (compared.own.key.length === 0) {
      return await isEqualAsWhole(reader, compared) ? undefined : text;
    }
    const found = await new RowComparison(reader, compared).findDiffering(KEYS_PER_STATEMENT);
    if (found !== undefined && found.read.length + found.removed.length === 0) return undefined;
    return await this.#describe(compared, found?.read) ?? text;
  }

  async #describe(
    compared: ComparedTable,
    keys: readonly Key[] | undefined,
  ): Promise<string | undefined> {
    const found = await new RowComparison(this.source.reader, compared).describeUnequal(keys);
    if (found === undefined) return undefined;
    const row = `the row ${toRecordKey(this.#key, found.key)}`;
    const columns = found.columns.map((it) => JSON.stringify(it)).join(", ");
    return columns === ""
      ? `the target has not kept ${row} as it was written; check its triggers and the types of its key`
      : `the target has stored other values in ${columns}, as in ${row}; give such a column a type ` +
        "that fits, and check the triggers of the target";
  }

  /** Empty if the table is compared as a whole: the target has no index, or a reader cannot look up such values. */
  get #key(): readonly string[] {
    const { key, fields } = this.shape;
    const isNested = fields.some(({ name, type }) =>
      key.includes(name) && NESTED.includes(type.kind)
    );
    return this.target.hasKey && !isNested ? key : [];
  }

  /** Undefined if the target is no server. Reading its rows would take longer than replacing them. */
  async #pairUp(): Promise<ComparedTable | undefined> {
    const { source: { reader, sqlName }, shape, target } = this;
    if (!await target.read((it) => Promise.resolve(it.whereKeys !== undefined))) return undefined;
    const { table, exists, fields } = await target.describe(shape);
    const columns = [...fields].flatMap(([name, { column }]) =>
      column ? [[name, column] as const] : []
    );
    const copy: CopiedTable = {
      table,
      exists,
      creates: true,
      obstacle: undefined,
      names: new Map(columns.map(([name, column]) => [name, column.name])),
      columns: new Map(columns),
      // The source may be forbidden to read the columns that these are compared with.
      computed: [],
      sourceTypes: new Map(shape.fields.map(({ name, type }) => [name, type])),
      read: target.read,
    };
    if (columns.length < fields.size) throw new PermanentError(`table ${table} lacks a column`);
    const pairBy = async (key: readonly string[]): Promise<ComparedTable> => {
      const found = await pairUp("", reader, { sqlName, shape: { ...shape, key } }, copy);
      if (found instanceof ComparedTable) return found;
      throw new PermanentError(found.problem);
    };
    // The two servers cannot hash every type of key alike.
    const compared = await pairBy(this.#key);
    return compared.isHashed ? compared : await pairBy([]);
  }

  async #toDifference(
    { own, other }: ComparedTable,
    { read, removed, changedCount: changed, keptCount }: DifferingRows,
  ): Promise<Difference> {
    const { source: { reader }, target } = this;
    const conditions = await Array.fromAsync(
      inPages(read, KEYS_PER_STATEMENT),
      (keys) => reader.whereKeys!(own, keys),
    );
    const removals = await target.read((it) =>
      Array.fromAsync(inPages(removed, KEYS_PER_STATEMENT), (keys) => it.whereKeys!(other, keys))
    );
    return {
      kind: "rows",
      counts: { added: read.length - changed, changed, deleted: removed.length - changed },
      keys: read,
      patch: { conditions: removals, keptCount },
      conditions,
    };
  }
}

/** Returns undefined unless both comparisons have found the same rows in the target. */
function addStepped(
  found: DifferingRows,
  stepped: SteppedRows | undefined,
): DifferingRows | undefined {
  const { read, removed, changedCount, keptCount } = found;
  if (stepped?.foundCount !== keptCount + changedCount) return undefined;
  const known = new Set(removed);
  const others = stepped.unequal.filter(({ copied }) => !known.has(copied));
  return {
    read: [...read, ...others.map(({ key }) => key)],
    removed: [...removed, ...others.map(({ copied }) => copied)],
    changedCount: changedCount + others.length,
    keptCount: keptCount - others.length,
  };
}
