/** The table maps of one dump: what the rows that follow each are. */
import { Buffer } from "node:buffer";
import { BoundedMap } from "../../../base/mod.ts";
import { Undecodable } from "./bytes.ts";
import type { Table } from "./catalog.ts";
import type { LoggedRelation, LoggedTables } from "./logged_tables.ts";
import { REQUESTS_TABLE } from "./names.ts";
import type { Layout } from "./rows.ts";
import { readName, type Writer } from "./table_map.ts";

export type Mapped =
  | { readonly kind: "table"; readonly relation: LoggedRelation }
  | { readonly kind: "undecodable"; readonly table: Table; readonly error: Undecodable }
  | { readonly kind: "requests"; readonly layout: Layout }
  | { readonly kind: "other" };

type Known = {
  readonly body: Buffer;
  readonly catalog: unknown;
  readonly writer: Writer;
  readonly mapped: Mapped;
};

const KNOWN_MAPS = 16_384;

export class TableMaps {
  /** The oldest come first. */
  readonly #known = new BoundedMap<number, Known>(KNOWN_MAPS);

  constructor(private readonly tables: LoggedTables) {}

  /** Returns a promise only for a map that is new. */
  add(tableId: number, body: Buffer, writer: Writer): Promise<void> | undefined {
    const { catalog } = this.tables;
    const known = this.#known.get(tableId);
    if (known?.catalog === catalog && known.writer === writer && known.body.equals(body)) {
      return undefined;
    }
    return this.#read(body, writer).then((mapped) => {
      this.#known.set(tableId, { body: Buffer.from(body), catalog, writer, mapped });
    });
  }

  get(tableId: number): Mapped {
    const known = this.#known.get(tableId);
    if (known === undefined) throw new Undecodable("has rows without a table map");
    return known.mapped;
  }

  async #read(body: Buffer, writer: Writer): Promise<Mapped> {
    const { tables } = this;
    const name = readName(body);
    const table = tables.named(name);
    try {
      if (table !== undefined) {
        return { kind: "table", relation: await tables.relationOf(table, body, writer) };
      }
      if (name.name !== REQUESTS_TABLE) return { kind: "other" };
      const { columns } = await tables.columnsOf(body, writer);
      const layout = { columns, places: columns.map((_, i) => i), identity: [] };
      return { kind: "requests", layout };
    } catch (error) {
      if (!(error instanceof Undecodable)) throw error;
      return table === undefined ? { kind: "other" } : { kind: "undecodable", table, error };
    }
  }
}
