// A database with a log, in memory. Every call takes virtual time, and can fail.

import type { Rng } from "../../../lib/base/mod.ts";
import type { ReadRequest } from "../../../lib/steps/capabilities/mirror_ports.ts";
import type { VirtualTime } from "../../support/virtual_time.ts";

/** The id, which is the key unless the table has none, and a value. */
export type Row = readonly [id: string, value: string];

export type TableState = {
  readonly oid: number;
  readonly hasKey: boolean;
  /** Rises with each statement that changes rows without logging them. */
  readonly version: number;
  readonly rows: readonly Row[];
};

export type Tables = ReadonlyMap<number, TableState>;

export type Entry =
  | { readonly type: "row"; readonly oid: number; readonly before?: Row; readonly after?: Row }
  | { readonly type: "truncate" | "schema" | "gap"; readonly oid: number }
  | { readonly type: "request"; readonly request: ReadRequest };

export class SimulatedDatabase {
  /** Never changed in place, so a reference to it is a snapshot. */
  tables: Tables = new Map();
  /** The place of a transaction is its index plus 1. */
  readonly log: (readonly Entry[])[] = [];
  /** Of each call. */
  failureChance = 0;
  #values = 0;

  constructor(readonly time: VirtualTime, readonly rng: Rng) {}

  get end(): bigint {
    return BigInt(this.log.length + 1);
  }

  below(count: number): number {
    return Math.floor(this.rng.next() * count);
  }

  async call(): Promise<void> {
    await new Promise<void>((resolve) => this.time.after(this.below(40), resolve));
    if (this.rng.next() < this.failureChance) throw new Error("the connection was lost");
  }

  create(): void {
    const oid = this.tables.size + 1;
    const rows = Array.from({ length: this.below(12) }, (_, i) => this.#newRow(2 * i));
    this.#set({ oid, hasKey: oid % 3 !== 0, version: 0, rows });
    this.log.push([{ type: "schema", oid }]);
  }

  write(): void {
    this.log.push(Array.from({ length: 1 + this.below(6) }, () => this.#change()));
  }

  /** `schema`: a migration. `gap`: an event that cannot be decoded. */
  rewrite(type: "schema" | "gap"): void {
    const table = this.#anyTable();
    const rows = table.rows.filter(() => this.below(4) > 0).map(([id]) => this.#newRow(Number(id)));
    this.#set({ ...table, rows, version: table.version + Number(type === "schema") });
    this.log.push([{ type, oid: table.oid }]);
  }

  request(oid: number, keys?: readonly string[]): void {
    this.log.push([{ type: "request", request: { schema: "s", name: `t${oid}`, keys } }]);
  }

  #change(): Entry {
    const table = this.#anyTable();
    const { oid } = table;
    if (this.below(60) === 0) return this.#set({ ...table, rows: [] }), { type: "truncate", oid };
    const before = this.below(3) === 0 ? undefined : table.rows[this.below(table.rows.length)];
    const rest = table.rows.filter((row) => row !== before);
    const id = before && this.below(3) > 0 ? Number(before[0]) : this.below(40);
    const isTaken = rest.some(([other]) => other === String(id));
    const after = before && (isTaken || this.below(4) === 0)
      ? undefined
      : this.#newRow(isTaken ? 100 + this.#values : id);
    this.#set({ ...table, rows: after ? [...rest, after] : rest });
    return { type: "row", oid, ...before && { before }, ...after && { after } };
  }

  #newRow(id: number): Row {
    return [String(id), String(++this.#values)];
  }

  #anyTable(): TableState {
    return this.tables.get(1 + this.below(this.tables.size))!;
  }

  #set(table: TableState): void {
    const rows = table.rows.toSorted(([a], [b]) => Number(a) - Number(b));
    this.tables = new Map([...this.tables, [table.oid, { ...table, rows }]]);
  }
}
