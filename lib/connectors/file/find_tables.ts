/** Warns of the tables of Delta Lake, Iceberg and Hudi whose files a source reads. */
import { describeTable, findTable, foldersOfRows, TABLE_FOLDERS } from "../../formats/data_sets.ts";
import type { StepContext } from "../../steps/step.ts";

export class TableWarnings {
  /** The root folders of the last listing. Each folder is searched once. */
  #roots = new Set<string>();

  constructor(private readonly context: StepContext) {}

  async check(paths: readonly string[]): Promise<void> {
    const searched = this.#roots;
    this.#roots = new Set();
    for (const folder of foldersOfRows(paths)) {
      for (const { index } of folder.matchAll(/(?<=^|\/)/g)) {
        const root = folder.slice(0, index);
        if (this.#roots.has(root)) continue;
        this.#roots.add(root);
        if (searched.has(root)) continue;
        for (const name of TABLE_FOLDERS.keys()) await this.#search(root, name).catch(() => {});
      }
    }
  }

  /** Throws if the folder does not exist, or must not be listed. */
  async #search(root: string, folder: string): Promise<void> {
    const { files, status } = this.context;
    await Deno.stat(root + folder);
    for await (const { name } of Deno.readDir(await files.resolve(root + folder, "list"))) {
      const table = findTable(`${folder}/${name}`);
      if (table === undefined) continue;
      return status.report({
        kind: "warning",
        code: "target_differs",
        key: `table ${root}`,
        text: describeTable(root || "./", table.format),
      });
    }
  }
}
