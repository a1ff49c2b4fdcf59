/** What the plan of a mirror reads. */
import type {
  Key,
  MirroredTable,
  RowReader,
  Shortcut,
  TargetTable,
  TargetTables,
} from "../../../steps/capabilities/mirror_ports.ts";
import { valuesOf } from "../../mirror/keys.ts";
import type { TargetRows } from "../options.ts";

export type PlannedMirror = {
  /** The tables are in the order in which they are read. */
  readonly tables: readonly MirroredTable[];
  readonly reader: RowReader;
  readonly copies: Pick<TargetTables, "of">;
  readonly targetRows: TargetRows | undefined;
  /** No row has been read, so the rows of a copy are not the mirror's own. */
  readonly isNew: boolean;
};

export type TablePair = { readonly table: MirroredTable; readonly copy: TargetTable };

export type Obstacle = {
  /** The problem and its remedy. */
  readonly text: string;
  /** The first read would meet it. Otherwise only a later change can. */
  readonly isCertain: boolean;
  readonly shortcut?: Shortcut | undefined;
};

const PAGE_ROWS = 2_000;

/** Whether one of the first `limit` rows has values in `names` that pass the test. The table must have a key. */
export async function hasRowWith(
  reader: RowReader,
  { sqlName, shape: { key } }: MirroredTable,
  names: readonly string[],
  test: (values: readonly string[]) => boolean,
  limit = Infinity,
): Promise<boolean> {
  const columns = names.map((name) => ({ name, isConverted: true }));
  const view = { table: sqlName, key, columns, givesValues: true };
  let after: Key | undefined;
  for (let count = 0; count < limit; count += PAGE_ROWS) {
    const rows = await reader.list(view, { after }, PAGE_ROWS);
    if (rows.some(({ digest }) => test(valuesOf(digest)))) return true;
    if (rows.length < PAGE_ROWS) break;
    after = rows.at(-1)?.key;
  }
  return false;
}
