/**
 * Compares a table with one of its copies while changes flow. Rows that look different are suspects: one
 * differs only if it did not change in the source while the mirror caught up.
 */
import { STEP_LIMITS } from "../../base/mod.ts";
import { ComparedTable, type Obstacle, pairUp } from "./compared_table.ts";
import { inPages } from "./differing_rows.ts";
import { toRecordKey } from "./keys.ts";
import type {
  Key,
  MirroredTable,
  MirrorSource,
  RowDigest,
  Slice,
  TargetTable,
  View,
} from "../../steps/capabilities/mirror_ports.ts";
import { sendRequests } from "./requests.ts";
import { sweep } from "./sweep.ts";
import { RANGE_ROWS, SliceSearch } from "./unequal_slices.ts";
import { compareWhole } from "./whole_table.ts";

export type Difference = { readonly key: string; readonly kind: "changed" | "missing" | "extra" };

export type Verdict = {
  /** In the source. */
  rows: number;
  /** 1 for a table without a key. */
  differing: number;
  repaired: number;
  /** Rows that changed during every comparison. */
  unsettled: number;
  /** The first ones. */
  readonly differences: Difference[];
  /** The columns of the source in which values differ, as far as that is known. */
  readonly differingColumns: string[];
  /** Columns that transforms change. */
  ignoredColumns: readonly string[];
  /** Why the tables cannot be compared; empty if they can. */
  problem: string;
};

export type Comparison = {
  readonly pipelineId: string;
  readonly mirrorSource: MirrorSource;
  readonly table: MirroredTable;
  readonly copy: TargetTable;
  readonly repairs: boolean;
  /** The only rows to compare; all by default. */
  readonly keys?: readonly Key[] | undefined;
  /** Resolves when the copy has all changes so far. */
  readonly catchUp: () => Promise<void>;
};

const [DIGEST_ROWS, VALUE_ROWS, ROUNDS] = [25_000, 1_000, 4];

/** The problem of a table that can be compared only once its writes stop. */
export const RESTLESS = "it has no key, and changes all the time";

export function newVerdict(problem = ""): Verdict {
  const counts = { rows: 0, differing: 0, repaired: 0, unsettled: 0 };
  return { ...counts, differences: [], differingColumns: [], ignoredColumns: [], problem };
}

export class Verification {
  readonly verdict: Verdict = newVerdict();
  #compared!: ComparedTable;
  #suspects = new Set<Key>();

  constructor(private readonly comparison: Comparison) {}

  async run(): Promise<void> {
    const { table: { shape }, keys, catchUp } = this.comparison;
    let compared = await this.#pairUp();
    if ("problem" in compared && compared.isOfSchema) {
      compared = await catchUp().then(() => this.#pairUp());
    }
    if (!(compared instanceof ComparedTable)) return void (this.verdict.problem = compared.problem);
    this.#compared = compared;
    this.verdict.ignoredColumns = shape.fields.map(({ name }) => name)
      .filter((name) => !compared.copy.names.has(name));
    if (keys?.length === 0) return;
    if (shape.key.length === 0) return await this.#compareWhole();
    if (keys !== undefined) await this.#compareKeys(keys);
    else if (compared.isHashed) await this.#compareSums();
    else this.verdict.rows = await this.#compareValues({});
    await this.#settle();
  }

  get #own(): View {
    return this.#compared.own;
  }

  get #other(): View {
    return this.#compared.other;
  }

  async #pairUp(): Promise<ComparedTable | Obstacle> {
    const { pipelineId, mirrorSource, table, copy } = this.comparison;
    return await pairUp(pipelineId, mirrorSource.reader, table, await copy.find());
  }

  async #compareSums(): Promise<void> {
    const search = new SliceSearch(this.comparison.mirrorSource.reader, this.#compared);
    for await (const slice of search.findUnequal()) {
      await (this.#own.givesValues ? this.#compareValues(slice) : this.#compareDigests(slice));
    }
    this.verdict.rows = search.rowCount;
  }

  /** The copy can sort or write its keys in another way, so what has no equal here is looked up. */
  async #compareDigests(slice: Slice): Promise<void> {
    const { mirrorSource: { reader }, copy } = this.comparison;
    const rows = await reader.list(this.#own, slice, 4 * RANGE_ROWS);
    const unmatched = new Map(rows.map((row) => [row.key, row]));
    for (let { after } = slice;;) {
      const page = await copy.read((it) => it.list(this.#other, { ...slice, after }, DIGEST_ROWS));
      const unknown = page.filter(({ key, digest }) => {
        const own = unmatched.get(key);
        if (own?.digest === digest) unmatched.delete(key);
        return own === undefined;
      }).map(({ key }) => key);
      const found = await reader.find(this.#own, unknown);
      await this.#findTwins(unknown, found);
      await this.#suspect(unknown.filter((_, i) => found[i] === undefined));
      if (page.length < DIGEST_ROWS) break;
      after = page.at(-1)?.key;
    }
    await this.#lookUp([...unmatched.values()]);
  }

  /** Returns the number of the source's rows in the slice. */
  async #compareValues(slice: Slice): Promise<number> {
    const { mirrorSource: { reader }, table } = this.comparison;
    let count = 0;
    for (let { after } = slice;;) {
      const rows = await reader.list(this.#own, { ...slice, after }, VALUE_ROWS);
      count += rows.length;
      await this.#lookUp(rows);
      if (rows.length < VALUE_ROWS) break;
      after = rows.at(-1)?.key;
    }
    await sweep(table, { find: () => Promise.resolve(this.#compared.copy) }, reader, {
      slice,
      texts: this.#other.texts,
      onGone: (keys) => this.#suspect(keys),
      onPage: (keys, found) => this.#findTwins(keys, found),
    });
    return count;
  }

  async #compareKeys(all: readonly Key[]): Promise<void> {
    for (const keys of inPages(all, VALUE_ROWS)) {
      const [own, others] = await Promise.all([
        this.#findOwn(keys),
        this.comparison.copy.read((it) => it.find(this.#other, keys)),
      ]);
      await this.#suspect(
        keys.filter((_, i) => own[i]?.digest !== this.#withDigest(others[i])?.digest),
      );
    }
    this.verdict.rows = all.length;
  }

  /** Two keys of the copy can be one for the source, such as a UUID in upper and in lower case. */
  async #findTwins(keys: readonly Key[], found: readonly (RowDigest | undefined)[]): Promise<void> {
    const { copy } = this.comparison;
    const pairs = keys.flatMap((key, i) =>
      found[i] && found[i].key !== key ? [key, found[i].key] : []
    );
    if (pairs.length === 0) return;
    const rows = await copy.read((it) => it.find({ ...this.#other, columns: [] }, pairs));
    for (let i = 0; i < rows.length; i += 2) {
      const [twin, row] = [rows[i], rows[i + 1]];
      if (twin === undefined || row === undefined || twin.key === row.key) continue;
      const [wrong, right] = [twin, row].map(({ key }) => toRecordKey(this.#other.key, key));
      this.verdict.problem ||=
        `table ${copy.table} of the sink has two rows for the key ${right}; delete ${wrong} there`;
    }
  }

  async #lookUp(rows: readonly RowDigest[]): Promise<void> {
    const keys = rows.map(({ key }) => key);
    const found = await this.comparison.copy.read((it) => it.find(this.#other, keys));
    const { isPlain } = this.#compared;
    const unlike = rows.flatMap((row, i) =>
      isPlain && row.digest === found[i]?.digest ? [] : { row, other: found[i] }
    );
    const digests = await this.#compared.digestsOfSource(unlike.map(({ row }) => row.digest));
    await this.#suspect(
      unlike.filter(({ other }, i) => this.#withDigest(other)?.digest !== digests[i])
        .map(({ row }) => row.key),
    );
  }

  async #suspect(keys: readonly Key[]): Promise<void> {
    for (const key of keys) this.#suspects.add(key);
    if (this.#suspects.size >= DIGEST_ROWS) await this.#settle();
  }

  async #settle(): Promise<void> {
    const { mirrorSource, table: { schema, name, shape }, repairs } = this.comparison;
    const { verdict } = this;
    const { different, unsettled } = await this.#confirm([...this.#suspects]);
    this.#suspects = new Set();
    const found = [...different].map(([key, kind]) => ({ key: toRecordKey(shape.key, key), kind }));
    verdict.differing += found.length;
    verdict.unsettled += unsettled;
    verdict.differences.push(...found.slice(0, STEP_LIMITS.shownKeys - verdict.differences.length));
    await this.#noteColumns([...different].flatMap(([key, kind]) => kind === "changed" ? key : []));
    if (!repairs || found.length === 0) return;
    await sendRequests(mirrorSource, [{ schema, name, keys: found.map(({ key }) => key) }]);
    verdict.repaired += found.length - (await this.#confirm([...different.keys()])).different.size;
  }

  async #noteColumns(changed: readonly Key[]): Promise<void> {
    const { mirrorSource: { reader }, copy } = this.comparison;
    const keys = changed.slice(0, STEP_LIMITS.shownKeys);
    if (keys.length === 0) return;
    const own = await reader.find({ ...this.#own, givesValues: true }, keys);
    const others = await copy.read((it) => it.find({ ...this.#other, givesValues: true }, keys));
    const rows = own.flatMap((row, i) =>
      row && others[i] ? [[row.digest, others[i].digest] as const] : []
    );
    const { differingColumns: known } = this.verdict;
    known.push(
      ...(await this.#compared.findDifferingColumns(rows)).filter((it) => !known.includes(it)),
    );
  }

  async #confirm(
    suspects: readonly Key[],
  ): Promise<{ readonly different: Map<Key, Difference["kind"]>; readonly unsettled: number }> {
    const { copy, catchUp } = this.comparison;
    const different = new Map<Key, Difference["kind"]>();
    /** A row can be inserted and deleted within a round, so an extra one has to be seen twice. */
    const extra = new Map<Key, string | undefined>();
    let keys = suspects;
    for (let round = 0; round < ROUNDS && keys.length > 0; round++) {
      const before = await this.#findOwn(keys);
      await catchUp();
      const others = (await copy.read((it) => it.find(this.#other, keys)))
        .map((row) => this.#withDigest(row));
      const after = await this.#findOwn(keys);
      keys = keys.filter((key, i) => {
        const [own, other] = [after[i], others[i]];
        if (other?.digest === before[i]?.digest || other?.digest === own?.digest) return false;
        if (own?.version !== before[i]?.version) return true;
        const state = `${other?.version} ${other?.digest}`;
        if (own === undefined && extra.get(key) !== state) return extra.set(key, state), true;
        different.set(key, own === undefined ? "extra" : other ? "changed" : "missing");
        return false;
      });
    }
    return { different, unsettled: keys.length };
  }

  async #findOwn(keys: readonly Key[]): Promise<readonly (RowDigest | undefined)[]> {
    const rows: (RowDigest | undefined)[] = [];
    for (const page of inPages(keys, this.#own.givesValues ? VALUE_ROWS : DIGEST_ROWS)) {
      const found = await this.comparison.mirrorSource.reader.find(this.#own, page);
      const digests = await this.#compared.digestsOfSource(found.map((it) => it?.digest ?? "[]"));
      rows.push(...found.map((row, i) => row && { ...row, digest: digests[i] as string }));
    }
    return rows;
  }

  /** Gives a row of the copy the digest that an equal row of the source has. */
  #withDigest(row: RowDigest | undefined): RowDigest | undefined {
    return row && { ...row, digest: this.#compared.digestOfCopy(row.digest) };
  }

  async #compareWhole(): Promise<void> {
    const { mirrorSource, table: { schema, name }, repairs, catchUp } = this.comparison;
    const compare = async () => {
      const { outcome, rows } = await compareWhole(mirrorSource.reader, this.#compared, catchUp);
      this.verdict.rows = rows;
      return outcome;
    };
    const outcome = await compare();
    if (outcome === "unsettled") this.verdict.problem = RESTLESS;
    if (outcome !== "different") return;
    this.verdict.differing = 1;
    if (!repairs) return;
    await mirrorSource.request({ schema, name });
    if (await compare() === "equal") this.verdict.repaired = 1;
  }
}
