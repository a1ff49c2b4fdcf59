/** Refuses the objects of the tables of Delta Lake, Iceberg and Hudi. */
import {
  describeTable,
  findTable,
  foldersOfRows,
  TABLE_FOLDERS,
  withoutPartitions,
} from "../../formats/data_sets.ts";
import type { Message } from "../../base/mod.ts";
import { DecisionError } from "../../steps/step.ts";
import type { Bucket, Listed } from "./bucket.ts";

export class TableGuard {
  readonly #tables = new Map<string, Message>();
  /** Of the wanted objects. */
  readonly #folders = new Set<string>();

  constructor(
    private readonly options: {
      readonly bucket: string;
      readonly ignoreTableLog?: boolean | undefined;
    },
  ) {}

  /** For a prefix within a table, whose listing lacks the log. */
  async searchAbove(bucket: Bucket, prefix: string, signal: AbortSignal): Promise<void> {
    const folder = prefix.endsWith("/") ? prefix : `${prefix}/`;
    // Iceberg keeps its rows in `data`.
    const root = withoutPartitions(folder).replace(/(?<=^|\/)data\/$/, "");
    for (const name of root === folder ? [] : TABLE_FOLDERS.keys()) {
      // The permission to list can end at the prefix.
      const page = await bucket.list(`${root}${name}/`, undefined, signal).next().catch(() => {});
      if (page?.done === false) this.note(page.value.objects, []);
    }
  }

  /** `wanted`: those of `listed` that the source reads. */
  note(listed: readonly Listed[], wanted: readonly Listed[]): void {
    for (const { key } of listed) {
      const table = findTable(key);
      if (table === undefined || this.#tables.has(table.root)) continue;
      const name = `s3://${this.options.bucket}/${table.root}`;
      this.#tables.set(table.root, describeTable(name, table.format));
    }
    for (const folder of foldersOfRows(wanted.map(({ key }) => key))) this.#folders.add(folder);
  }

  /** Call it after a whole listing. Throws DecisionError. */
  check(): void {
    const folders = [...this.#folders];
    this.#folders.clear();
    for (const [root, refusal] of this.options.ignoreTableLog ? [] : this.#tables) {
      if (folders.some((folder) => folder.startsWith(root))) throw new DecisionError(refusal);
    }
  }
}
