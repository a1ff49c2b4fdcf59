/** What the source of files gets of a job. */

import {
  addRanges,
  type FileIncrement,
  type FileLoad,
  type KeptText,
  parseStamp,
  type Ranges,
  type Stamp,
  typesLoadOf,
} from "../../../steps/mod.ts";
import type { Convert } from "./open_list.ts";
import { SourceLoads } from "./source_loads.ts";

export class FileLoads extends SourceLoads implements FileIncrement {
  readonly kind = "files";
  /** The offset from which this run reads each file, by the id of its entry. */
  readonly #starts = new Map<string, number>();
  /** Whether the next run reads the files of this one again, if a key makes that safe. So a refusal stays until its cause is gone. */
  reopensFiles = false;
  #stamps: Promise<readonly (Stamp | undefined)[]> | undefined;

  get isFirstRun(): boolean {
    const { state, earlier, isFromStart } = this.kept.options;
    return isFromStart || (state ?? earlier) === undefined;
  }

  get types(): KeptText {
    const { kept } = this;
    return {
      get earlier() {
        return kept.list.ofKind("types")[0]?.text;
      },
      save: (text) => Promise.resolve(kept.list.put(typesLoadOf(text))),
    };
  }

  async open(convert: Convert): Promise<readonly FileLoad[]> {
    await this.openList(convert);
    return this.kept.list.ofKind("file");
  }

  put(load: FileLoad, start?: number): void {
    this.kept.list.put(load);
    if (start !== undefined) this.#starts.set(load.id, start);
  }

  listLastFiles(): ReturnType<FileIncrement["listLastFiles"]> {
    return this.kept.lastFiles;
  }

  async findDeadLetters(id: string): Promise<Ranges> {
    const stamps = await this.#readStamps();
    return addRanges([], stamps.flatMap((it) => it?.id === id ? [it.range] : []));
  }

  protected override async endTargets(): Promise<void> {
    await super.endTargets();
    const { list } = this.kept;
    for (const id of this.reopensFiles && this.rules.key.length > 0 ? this.#starts.keys() : []) {
      const load = list.get(id) as FileLoad | undefined;
      if (load) list.put({ ...load, settled: 0, written: [], mark: undefined, isComplete: false });
    }
  }

  /** A line that a finished run has read again is written, or has a new dead letter. */
  protected async removeLetters(isFinished: boolean): Promise<void> {
    const { job: { rejects }, source: { spec } } = this.kept.options;
    const stamps = isFinished && this.#starts.size > 0 ? await this.#readStamps() : [];
    const isOld = stamps.map((it) =>
      it !== undefined && it.range[1] > (this.#starts.get(it.id) ?? Infinity)
    );
    if (isOld.includes(true)) await rejects?.remove(spec.id, (index) => isOld[index] === true);
  }

  #readStamps(): Promise<readonly (Stamp | undefined)[]> {
    const { job: { rejects }, source: { spec } } = this.kept.options;
    return this.#stamps ??= Promise.resolve(rejects?.readStamps(spec.id) ?? [])
      .then((all) => all.map((it) => parseStamp(it)));
  }
}
