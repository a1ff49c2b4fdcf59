/** What the source of files gets of a run. */
import { createProblem, type ProblemCode } from "../../base/mod.ts";
import {
  type AddPart,
  addRanges,
  type FileIncrement,
  type FileLoad,
  type LoadResult,
  type NightRules,
  parseStamp,
  type Ranges,
  type Stamp,
} from "../../steps/mod.ts";
import type { IncrementalRun } from "./night.ts";
import type { Convert } from "./open_list.ts";

export class IncrementalFileRun implements FileIncrement {
  readonly rules: NightRules;
  /** The offset from which this run reads each file, by the id of its entry. */
  readonly #starts = new Map<string, number>();
  #stamps: Promise<readonly (Stamp | undefined)[]> | undefined;

  constructor(
    private readonly night: IncrementalRun,
    private readonly openList: (convert: Convert) => Promise<void>,
    readonly addPart: AddPart<FileLoad>,
  ) {
    this.rules = night.options.rules;
  }

  async open(convert: Convert): Promise<readonly FileLoad[]> {
    await this.openList(convert);
    return this.night.list.ofKind("file");
  }

  put(load: FileLoad, start?: number): void {
    this.night.list.put(load);
    if (start !== undefined) this.#starts.set(load.id, start);
  }

  addResult(result: LoadResult): void {
    this.night.results.set(result.name, result);
  }

  addError(text: string, code: ProblemCode = "job_failed"): void {
    this.night.errors.set(text, createProblem(code, { pipelineId: "copy", stageId: "from", text }));
  }

  listLastFiles(): ReturnType<FileIncrement["listLastFiles"]> {
    return this.night.lastFiles;
  }

  async findDeadLetters(id: string): Promise<Ranges> {
    return addRanges(
      [],
      (await this.#readStamps()).flatMap((it) => it?.id === id ? [it.range] : []),
    );
  }

  /** Call it after a run that has finished. A line that it has read again is written, or has a new dead letter. */
  async removeOldLetters(): Promise<void> {
    const stamps = this.#starts.size === 0 ? [] : await this.#readStamps();
    const isOld = stamps.map((it) =>
      it !== undefined && it.range[1] > (this.#starts.get(it.id) ?? Infinity)
    );
    if (isOld.includes(true)) {
      await this.night.options.rejects?.remove((index) => isOld[index] === true);
    }
  }

  #readStamps(): Promise<readonly (Stamp | undefined)[]> {
    return this.#stamps ??=
      this.night.options.rejects?.readStamps().then((all) => all.map((it) => parseStamp(it))) ??
        Promise.resolve([]);
  }
}
