import type { Clock } from "../../base/mod.ts";
import { StageNotices } from "../../steps/mod.ts";

/** Warnings that the engine raises for the stages of a pipeline, such as for an ambiguous time in a condition. */
export class StageWarnings {
  readonly #byStage = new Map<string, StageNotices>();

  /** `onNew` is called once for each stage and key. */
  constructor(
    private readonly clock: Clock,
    private readonly onNew: (stageId: string, text: string) => void = () => {},
  ) {}

  add(stageId: string, text: string, key: string = text): void {
    const notices = this.#byStage.get(stageId) ??
      new StageNotices(this.clock, { onWarning: (text) => this.onNew(stageId, text) });
    this.#byStage.set(stageId, notices);
    notices.report({ kind: "warning", key, text });
  }

  of(stageId: string): readonly string[] {
    return this.#byStage.get(stageId)?.warnings ?? [];
  }

  clear(): void {
    this.#byStage.clear();
  }
}
