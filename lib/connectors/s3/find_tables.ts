/** Warns of the tables of Delta Lake, Iceberg and Hudi whose objects a source reads. */
import {
  describeTable,
  findTable,
  foldersOfRows,
  TABLE_FOLDERS,
  withoutPartitions,
} from "../../formats/data_sets.ts";
import type { StepStatus } from "../../steps/step.ts";
import type { Bucket, Listed } from "./bucket.ts";

export class TableWarnings {
  readonly #tables = new Map<string, string>();
  /** Of the wanted objects. */
  readonly #folders = new Set<string>();

  constructor(private readonly bucketName: string, private readonly status: StepStatus) {}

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
      const name = `s3://${this.bucketName}/${table.root}`;
      this.#tables.set(table.root, describeTable(name, table.format));
    }
    for (const folder of foldersOfRows(wanted.map(({ key }) => key))) this.#folders.add(folder);
  }

  /** After a whole listing. */
  report(): void {
    for (const [root, warning] of this.#tables) {
      const isRead = this.#folders.values().some((folder) => folder.startsWith(root));
      this.status.report({
        kind: "warning",
        code: "target_differs",
        key: `table ${root}`,
        text: isRead ? warning : undefined,
      });
    }
    this.#folders.clear();
  }
}
