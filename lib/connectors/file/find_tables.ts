/** Refuses the files of the tables of Delta Lake, Iceberg and Hudi. */
import type { Message } from "../../base/mod.ts";
import { describeTable, findTable, foldersOfRows, TABLE_FOLDERS } from "../../formats/data_sets.ts";
import { DecisionError, type StepContext } from "../../steps/step.ts";

export class TableGuard {
  /** The root folders of the last listing. Each folder is searched once. */
  #roots = new Set<string>();

  constructor(
    private readonly options: { readonly ignoreTableLog?: boolean | undefined },
    private readonly context: StepContext,
  ) {}

  /** Throws DecisionError. */
  async check(paths: readonly string[]): Promise<void> {
    if (this.options.ignoreTableLog) return;
    const roots = new Set<string>();
    for (const folder of foldersOfRows(paths)) {
      for (const { index } of folder.matchAll(/(?<=^|\/)/g)) roots.add(folder.slice(0, index));
    }
    for (const root of roots.difference(this.#roots)) {
      for (const name of TABLE_FOLDERS.keys()) {
        const refusal = await this.#search(root, name).catch(() => undefined);
        if (refusal !== undefined) throw new DecisionError(refusal);
      }
    }
    this.#roots = roots;
  }

  /** Throws if the folder does not exist, or must not be listed. */
  async #search(root: string, folder: string): Promise<Message | undefined> {
    const { files } = this.context;
    await Deno.stat(root + folder);
    for await (const { name } of Deno.readDir(await files.resolve(root + folder, "list"))) {
      const table = findTable(`${folder}/${name}`);
      if (table !== undefined) return describeTable(root || "./", table.format);
    }
    return undefined;
  }
}
