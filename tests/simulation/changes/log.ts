// The `ChangeLog` of the simulated database.

import { Buffer } from "node:buffer";
import type { SourceTable } from "../../../lib/model/record/mod.ts";
import type { ChangeLog, LogCursor, LogEvent } from "../../../lib/databases/changes/change_log.ts";
import { MirroredTables } from "../../../lib/databases/changes/mirrored_tables.ts";
import {
  CatalogChanged,
  type LoggedDatabase,
  type LoggedTable,
  type LogPosition,
  type PositionFormat,
  type Run,
  type Scanner,
} from "../../../lib/databases/changes/ports.ts";
import { RowFormat } from "../../../lib/databases/changes/row_format.ts";
import type { RowReader } from "../../../lib/steps/capabilities/mirror_ports.ts";
import type { Entry, Row, SimulatedDatabase, Tables } from "./database.ts";

export type Table = LoggedTable & { readonly version: number };
export type Position = LogPosition & { readonly within?: number | undefined };

const COLUMNS = ["id", "value"].map((name, id) => ({ name, id, isNullable: false }));

export const FORMAT: PositionFormat<Position> = {
  encode: (it) =>
    Buffer.from(JSON.stringify({ ...it, lsn: String(it.lsn), marks: [...it.marks ?? []] })),
  decode(bytes) {
    const parsed = JSON.parse(Buffer.from(bytes).toString());
    return { ...parsed, lsn: BigInt(parsed.lsn), marks: new Map(parsed.marks) };
  },
  formatLsn: String,
};

/** Tables are named `t` and their oid. */
export function readerOf(rowsOf: (oid: number) => Promise<readonly Row[] | undefined>): RowReader {
  const read = (table: string) => rowsOf(Number(/\d+/.exec(table)));
  const toDigest = ([id, value]: Row) => ({ key: `[${id}]`, digest: value });
  return {
    dialect: "memory",
    columns: async (table) => new Map(await read(table) ? COLUMNS.map((it) => [it.name, ""]) : []),
    list: async ({ table }, { after = "[-1]" }, limit) =>
      (await read(table) ?? []).filter(([id]) => Number(id) > JSON.parse(after)[0])
        .sort(([a], [b]) => Number(a) - Number(b)).slice(0, limit).map(toDigest),
    async find({ table }, keys) {
      const rows = (await read(table) ?? []).map(toDigest);
      return keys.map((key) => rows.find((it) => it.key === key));
    },
  };
}

class SimulatedTables extends MirroredTables<Table> {
  constructor(private readonly database: SimulatedDatabase, run: Run) {
    super({ tables: [], skipped: [] }, true, run);
  }

  protected async readCatalog() {
    await this.database.call();
    const tables = [...this.database.tables.values()].map(({ oid, hasKey, version }) => {
      const name = `t${oid}`;
      const key = hasKey ? ["id"] : [];
      return { oid, version, schema: "s", name, sqlName: `s.${name}`, key, columns: COLUMNS };
    });
    return { tables, skipped: [] };
  }

  protected loadFormat({ key }: Table, table: SourceTable) {
    const fields = COLUMNS.map((it) => ({ ...it, type: { kind: "json" } as const }));
    const places = key.map(() => 0);
    return Promise.resolve(
      new RowFormat(COLUMNS, places, { fields, key, table }, [String, String]),
    );
  }
}

function scannerOf(database: SimulatedDatabase, snapshot: Tables): Scanner<Table> {
  let isClosed = false;
  const call = async () => {
    await database.call();
    if (isClosed) throw new Error("the scanner is closed");
  };
  return {
    async begin() {
      await call();
      const { tables, end } = database;
      snapshot = tables;
      return (lsn) => lsn < end;
    },
    async lock({ oid, version }) {
      await call();
      const versions = [database.tables, snapshot].map((it) => it.get(oid)?.version);
      if (versions.some((it) => it !== version)) throw new CatalogChanged();
    },
    async *scan({ oid }, [after = "-1"], limit) {
      const rows = snapshot.get(oid)!.rows.filter(([id]) => Number(id) > Number(after))
        .slice(0, limit);
      while (rows.length > 0) {
        await call();
        yield rows.splice(0, 1 + database.below(4));
      }
    },
    unlock: call,
    commit: call,
    [Symbol.dispose]: () => void (isClosed = true),
  };
}

function beside(database: SimulatedDatabase): LoggedDatabase<Table> {
  const rowsOf = (oid: number) => database.call().then(() => database.tables.get(oid)?.rows);
  return {
    locksView: "",
    markOf: ({ version }) => String(version),
    isLogged: () => true,
    estimateRows: () => database.call().then(() => 0),
    waitForWriters: () => database.call(),
    waitUntilVisible: () => database.call(),
    currentLsn: () => database.call().then(() => database.end),
    rows: () => readerOf(rowsOf),
    async find({ oid }, keys) {
      const rows = await rowsOf(oid);
      return keys.map((key) => rows?.find(([id]) => key === `[${id}]`));
    },
    openScanner: () => database.call().then(() => scannerOf(database, new Map())),
    isLocked: () => false,
    toError: (error) => error as Error,
  };
}

/** `hasStatements`: migrations are in the log, as in MySQL. Otherwise only the catalog shows them. */
export function openLog(
  database: SimulatedDatabase,
  hasStatements: boolean,
  run: Run,
  cursor: () => LogCursor<Position>,
): ChangeLog<Table, Position> {
  const tables = new SimulatedTables(database, run);

  function* toEvents(
    entry: Entry,
    index: number,
  ): Generator<LogEvent<Table, Position> | Promise<unknown>> {
    if (entry.type === "request") return yield { ...entry, index };
    if (entry.type === "schema") {
      const doubts = () => [[tables.find(entry.oid)!, { kind: "missed" }] as const];
      if (hasStatements) yield { type: "schema", index, names: new Set(), place: {}, doubts };
      return;
    }
    const table = tables.find(entry.oid);
    if (table === undefined) return;
    if (entry.type !== "row") {
      return yield { type: entry.type, index, tables: [table], cause: "a gap", remedy: "" };
    }
    let format!: RowFormat;
    yield tables.formatOf(table).then((it) => format = it);
    const identity = table.key.length > 0 ? [0] : [0, 1];
    const { before, after } = entry;
    const type = before === undefined ? "insert" : after === undefined ? "delete" : "update";
    const relation = { table, format, identity, oldColumns: identity };
    yield { type: "rows", index, relation, rows: [{ type, before, after }] };
  }

  /** Its batches end anywhere, also within a transaction. */
  async function* batches() {
    let { lsn, within: readCount = 0 } = cursor().position;
    let index = 0;
    function* some(): Generator<LogEvent<Table, Position> | Promise<unknown>> {
      for (let left = database.below(12); left > 0 && lsn < database.end; left--) {
        const entries = database.log[Number(lsn) - 1]!;
        const transaction = { lsn, id: lsn, micros: 1_000 * database.time.wall() };
        if (index === 0) yield { type: "begin", transaction, readCount };
        yield* toEvents(entries[index]!, ++index);
        if (index < entries.length) continue;
        index = readCount = 0;
        yield { type: "commit", place: { lsn: ++lsn, within: undefined } };
      }
    }
    while (database.below(100) > 0) {
      await database.call();
      run.signal.throwIfAborted();
      yield some();
    }
  }

  const open = async (stored?: Uint8Array) => {
    await database.call();
    const position = stored ? FORMAT.decode(stored)! : { run: "", lsn: 0n, tables: [], listed: 0 };
    return { position, micros: BigInt(1_000 * database.time.wall()) };
  };
  return {
    format: FORMAT,
    database: beside(database),
    tables,
    startAgain: "",
    open,
    openWithoutLog: open,
    async start(readCatalog) {
      if (!hasStatements) await readCatalog();
      const { tables: snapshot, end: lsn } = database;
      if (hasStatements) await readCatalog();
      const isExact = database.below(3) > 0;
      return { place: { lsn }, snapshot: isExact ? scannerOf(database, snapshot) : undefined };
    },
    checkPosition: () => database.call(),
    checkCatalog: () => database.call(),
    planLogging: () => Promise.resolve(undefined),
    compare: (mark, _, { version }) => ({
      kind: hasStatements || mark === undefined || mark === String(version) ? "none" : "altered",
    }),
    openSnapshot: () => database.call().then(() => scannerOf(database, database.tables)),
    openStream: () => ({ batches, placeAfter: (within) => ({ within }) }),
    measure: (lsn) =>
      database.call().then(() => ({ end: database.end, bytes: Number(database.end - lsn) })),
    inspect: async () => void await tables.inspect(),
  };
}
