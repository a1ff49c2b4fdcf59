/** Finds the files that a job with `replace` has written earlier, in partitions that now get no records. */
import { DecisionError } from "../../steps/step.ts";
import { listNames } from "../known_names.ts";

/** A job that writes one day or month usually adds to the others. */
const PERIOD = /(^|[/_])(year|month|week|day|date|dt|ds|hour)=|=(19|20)\d\d-?[01]\d/i;

export class StalePartitions {
  /** Matches the folders of the partitions, and captures the name of the file. */
  readonly #folders: RegExp;

  /** `planned`: targets without their partitions. `isConfirmed`: an option says that stale files are removed. */
  constructor(
    private readonly columns: readonly string[],
    private readonly planned: readonly string[],
    private readonly isConfirmed: boolean,
  ) {
    const folders = columns.map((name) => `${RegExp.escape(name)}=[^/]*/`).join("");
    this.#folders = new RegExp(`(?<=^|/)${folders}(?=[^/]+$)`);
  }

  /** `written`: the targets of this run. `list`: see `ObjectStore.list`. Throws DecisionError. */
  async find(
    written: ReadonlySet<string>,
    list: (folder: string, depth: number) => Promise<readonly string[]>,
  ): Promise<string[]> {
    const dataSets = new Set([...this.planned, ...written].map((it) => this.#dataSetOf(it)));
    const stale: string[] = [];
    for (const folder of new Set(dataSets.values().map((it) => it.replace(/[^/]*$/, "")))) {
      const own = (await list(folder, this.columns.length))
        .filter((it) => this.#folders.test(it) && dataSets.has(this.#dataSetOf(it)));
      const unwritten = own.filter((it) => !written.has(it));
      if (!this.isConfirmed) this.#refuseBackfill(unwritten, own.length);
      for (const name of unwritten) stale.push(name);
    }
    return stale;
  }

  #dataSetOf(target: string): string {
    return target.replace(this.#folders, "");
  }

  #refuseBackfill(stale: readonly string[], ownCount: number): void {
    const isMost = stale.length > 1 && stale.length > ownCount / 2;
    if (!isMost && !stale.some((it) => PERIOD.test(this.#folders.exec(it)?.[0] ?? ""))) return;
    throw new DecisionError({
      text: `the input has no records for ${listNames(stale)}; set keepPartitions: true if it ` +
        "is only a part of the data set, or keepPartitions: false to remove them",
      options: [["keepPartitions", "true"], ["keepPartitions", "false"]],
    });
  }
}
