/**
 * Compares a table with one of its copies while changes flow. Rows that look different are suspects: one
 * differs only if it did not change in the source while the mirror caught up.
 */
import { hash } from "node:crypto";
import { STEP_LIMITS } from "../../../base/mod.ts";
import { rereadCommand, toRecordKey } from "./keys.ts";
import type {
  Key,
  KeyRange,
  MirroredTable,
  MirrorSource,
  RowDigest,
  RowReader,
  TargetTable,
  View,
} from "./ports.ts";
import { sendRequests } from "./requests.ts";
import { sweep } from "./sweep.ts";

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
  /** Resolves when the copy has all changes so far. */
  readonly catchUp: () => Promise<void>;
};

const [RANGE_ROWS, VALUE_ROWS, ROUNDS] = [25_000, 1_000, 4];

export function newVerdict(problem = ""): Verdict {
  const counts = { rows: 0, differing: 0, repaired: 0, unsettled: 0 };
  return { ...counts, differences: [], differingColumns: [], ignoredColumns: [], problem };
}

export class Verification {
  readonly verdict: Verdict = newVerdict();
  #own!: View;
  #other!: View;
  #suspects = new Set<Key>();

  constructor(private readonly comparison: Comparison) {}

  async run(): Promise<void> {
    const { table, catchUp } = this.comparison;
    let problem = await this.#prepare();
    // The sink may be about to follow a migration.
    if (problem?.isOfSchema) problem = await catchUp().then(() => this.#prepare());
    if (problem !== undefined) return void (this.verdict.problem = problem.text);
    if (table.shape.key.length === 0) return await this.#compareWhole();
    await (this.#own.givesValues ? this.#compareValues() : this.#compareRanges());
    await this.#settle();
  }

  async #prepare(): Promise<{ readonly text: string; readonly isOfSchema?: true } | undefined> {
    const { mirrorSource: { reader }, table: { sqlName, shape }, copy } = this.comparison;
    const key = shape.key.flatMap((name) => copy.names.get(name) ?? []);
    if (copy.obstacle !== undefined) return { text: copy.obstacle };
    if (key.length < shape.key.length) return { text: "a transform changes the key" };
    const types = await reader.columns(sqlName);
    const { columns, dialect, scans } = await copy.read(async (it) => {
      return {
        columns: await it.columns(copy.table),
        dialect: it.dialect,
        scans: it.scan !== undefined,
      };
    });
    const reread = `run ${rereadCommand(this.comparison.pipelineId, sqlName)}`;
    if (columns.size === 0) {
      const remedy = copy.creates ? reread : `create it, then ${reread}`;
      return { text: `the sink has no table ${copy.table}; ${remedy}`, isOfSchema: true };
    }
    const givesValues = dialect !== reader.dialect;
    const fold = (name: string) => givesValues ? name.toLowerCase() : name;
    const otherTypes = new Map([...columns].map(([name, type]) => [fold(name), type]));
    const pairs = [...copy.names].map(([name, other]) => {
      return {
        name,
        other,
        isConverted: givesValues || types.get(name) !== otherTypes.get(fold(other)),
      };
    });
    const absent = pairs.find(({ other }) => !otherTypes.has(fold(other)))?.other;
    if (absent !== undefined) {
      return {
        text: `table ${copy.table} of the sink has no column "${absent}"; add it, then ${reread}`,
        isOfSchema: true,
      };
    }
    if (givesValues && key.length === 0 && !scans) return { text: "it has no key" };
    this.verdict.ignoredColumns = shape.fields.map(({ name }) => name)
      .filter((name) => !copy.names.has(name));
    this.#own = { table: sqlName, key: shape.key, columns: pairs, givesValues };
    this.#other = {
      table: copy.table,
      key,
      columns: pairs.map((it) => ({ ...it, name: it.other })),
    };
    return undefined;
  }

  async #compareRanges(): Promise<void> {
    const { mirrorSource: { reader }, copy } = this.comparison;
    let after: Key | undefined;
    do {
      const range = { after, upTo: await reader.endOfRange?.(this.#own, after, RANGE_ROWS) };
      const [own, other] = await Promise.all([
        reader.checksum?.(this.#own, range),
        copy.read(async (it) => await it.checksum?.(this.#other, range)),
      ]);
      this.verdict.rows += own?.count ?? 0;
      if (own?.count !== other?.count || own?.sum !== other?.sum) await this.#compareRows(range);
      after = range.upTo;
    } while (after !== undefined);
  }

  /** The copy can sort or write its keys in another way, so what has no equal here is looked up. */
  async #compareRows(range: KeyRange): Promise<void> {
    const { mirrorSource: { reader }, copy } = this.comparison;
    const rows = await reader.list(this.#own, range, 4 * RANGE_ROWS);
    const unmatched = new Map(rows.map((row) => [row.key, row]));
    for (let { after } = range;;) {
      const page = await copy.read((it) => it.list(this.#other, { ...range, after }, RANGE_ROWS));
      const unknown = page.filter(({ key, digest }) => {
        const own = unmatched.get(key);
        if (own?.digest === digest) unmatched.delete(key);
        return own === undefined;
      }).map(({ key }) => key);
      const found = await reader.find(this.#own, unknown);
      await this.#findTwins(unknown, found);
      await this.#suspect(unknown.filter((_, i) => found[i] === undefined));
      if (page.length < RANGE_ROWS) break;
      after = page.at(-1)?.key;
    }
    await this.#lookUp([...unmatched.values()]);
  }

  async #compareValues(): Promise<void> {
    const { mirrorSource: { reader }, table, copy } = this.comparison;
    let after: Key | undefined;
    for (;;) {
      const rows = await reader.list(this.#own, { after }, VALUE_ROWS);
      this.verdict.rows += rows.length;
      await this.#lookUp(await this.#asInCopy(rows) as RowDigest[]);
      if (rows.length < VALUE_ROWS) break;
      after = rows.at(-1)?.key;
    }
    await sweep(table, copy, reader, {
      onGone: (keys) => this.#suspect(keys),
      onPage: (keys, found) => this.#findTwins(keys, found),
    });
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
    await this.#suspect(keys.filter((_, i) => found[i]?.digest !== rows[i]?.digest));
  }

  async #suspect(keys: readonly Key[]): Promise<void> {
    for (const key of keys) this.#suspects.add(key);
    if (this.#suspects.size >= RANGE_ROWS) await this.#settle();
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
    if (!repairs || found.length === 0) return;
    await sendRequests(mirrorSource, [{ schema, name, keys: found.map(({ key }) => key) }]);
    verdict.repaired += found.length - (await this.#confirm([...different.keys()])).different.size;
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
      const others = await copy.read((it) => it.find(this.#other, keys));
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
    const step = this.#own.givesValues ? VALUE_ROWS : RANGE_ROWS;
    for (let from = 0; from < keys.length; from += step) {
      const some = keys.slice(from, from + step);
      rows.push(
        ...await this.#asInCopy(await this.comparison.mirrorSource.reader.find(this.#own, some)),
      );
    }
    return rows;
  }

  async #asInCopy(
    rows: readonly (RowDigest | undefined)[],
  ): Promise<readonly (RowDigest | undefined)[]> {
    if (!this.#own.givesValues) return rows;
    const values = rows.map((row) => row?.digest ?? "[]");
    const digests = await this.comparison.copy.read(async (it) =>
      await it.digestsOf?.(this.#other, values)
    );
    return rows.map((row, i) => row && { ...row, digest: digests?.[i] ?? "" });
  }

  async #compareWhole(): Promise<void> {
    const { mirrorSource, table: { schema, name }, repairs } = this.comparison;
    const result = await this.#confirmWhole();
    if (result === "unsettled") this.verdict.problem = "it has no key, and changes all the time";
    if (result !== "different") return;
    this.verdict.differing = 1;
    if (!repairs) return;
    await mirrorSource.request({ schema, name });
    if (await this.#confirmWhole() === "equal") this.verdict.repaired = 1;
  }

  async #confirmWhole(): Promise<"equal" | "different" | "unsettled"> {
    const { mirrorSource: { reader }, copy, catchUp } = this.comparison;
    const { givesValues } = this.#own;
    const inCopy = (values: readonly string[]) =>
      copy.read(async (it) => await it.digestsOf?.(this.#other, values) ?? []);
    const ofOwn = async () => {
      const checksum = givesValues
        ? await sumOf(reader, this.#own, inCopy)
        : await reader.checksum?.(this.#own, {});
      this.verdict.rows = checksum?.count ?? 0;
      return JSON.stringify(checksum);
    };
    const ofOther = () =>
      copy.read(async (it) =>
        JSON.stringify(
          await (givesValues ? sumOf(it, this.#other) : it.checksum?.(this.#other, {})),
        )
      );
    let [before, last] = [await ofOwn(), await ofOther()];
    if (before === last) return "equal";
    for (let round = 0; round < ROUNDS; round++) {
      await catchUp();
      const [other, after] = [await ofOther(), await ofOwn()];
      if (other === before || other === after) return "equal";
      if (before === after && other === last) return "different";
      [before, last] = [after, other];
    }
    return "unsettled";
  }
}

/** A checksum of all rows, in any order. */
async function sumOf(
  reader: RowReader,
  view: View,
  convert: (digests: readonly string[]) => Promise<readonly string[]> = (it) => Promise.resolve(it),
): Promise<{ readonly count: number; readonly sum: string }> {
  let [count, sum] = [0, 0n];
  await reader.scan?.(view, async (digests) => {
    for (const digest of await convert(digests)) {
      sum += hash("sha256", digest, "buffer").readBigUInt64LE();
    }
    count += digests.length;
  });
  return { count, sum: String(sum) };
}
