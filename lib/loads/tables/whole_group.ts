/** The tables of a job that keeps no position. They are read whole, and committed with the job. */
import { refuseExposed } from "../../databases/changes/exposed_tables.ts";
import { CatalogChanged } from "../../databases/changes/ports.ts";
import { refuseSkipped } from "../../databases/changes/selection.ts";
import {
  type Scan,
  type Snapshot,
  subjectOf,
  type TableRules,
} from "../../databases/tables/snapshot.ts";
import { TableRows } from "../../databases/tables/table_rows.ts";
import { requireColumns } from "../../databases/tables/table_rules.ts";
import type { TableOffer } from "../../databases/tables/table_source.ts";
import { PermanentError } from "../../steps/mod.ts";
import { type Batch, type Group, Unit } from "../group.ts";

export async function surveyWhole(
  offer: TableOffer,
  snapshot: Snapshot,
  { advice }: TableRules,
): Promise<Group> {
  const { context, options: { cursor = [] } } = offer;
  refuseSkipped(snapshot.skipped);
  await refuseExposed(context, snapshot.tables.map((it) => ({ ...it, key: [] })), []);
  const scans = new Map<TableRows, Scan>();
  for (const table of snapshot.tables) {
    const columns = requireColumns(
      table,
      table.hasOwnOrder ? [] : [...cursor, ...table.key],
      advice,
    );
    const scan = { where: "true", order: [...new Set(columns)] };
    scans.set(new TableRows(table, await table.prepare([scan])), scan);
  }
  snapshot.release?.();
  const tables = Array.from(scans.keys(), ({ input }) => input);
  return {
    writes: "with_job",
    units: [new WholeTables(offer, snapshot, scans)],
    declare: () => ({ tables }),
    adopt: (plans) => Promise.resolve(plans),
  };
}

class WholeTables extends Unit {
  constructor(
    private readonly offer: TableOffer,
    private readonly snapshot: Snapshot,
    private readonly scans: Map<TableRows, Scan>,
  ) {
    super();
  }

  /** A second read would repeat rows, so every failure is permanent. */
  async *read(): AsyncGenerator<Batch> {
    const { offer: { database }, snapshot, scans } = this;
    for (const [rows, scan] of scans) {
      const { table } = rows;
      let count = 0;
      scans.delete(rows);
      try {
        await table.enter?.();
        await table.lock?.();
        for await (const { records } of rows.read(scan)) {
          yield { records, part: { id: "", count: records.length, onSettled: (load) => load } };
          count += records.length;
        }
        if (scans.size > 0 && (table.enter || table.lock)) await snapshot.reset();
      } catch (error) {
        const cause = error instanceof CatalogChanged
          ? "it was altered or truncated after the job had started; run the job again"
          : database.toError(error).message;
        throw new PermanentError(
          `reading ${subjectOf(table)} failed after ${count} rows: ${cause}`,
        );
      }
    }
  }
}
