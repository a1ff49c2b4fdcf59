/** The warnings that the conditions of each stage have raised, such as for an ambiguous time. */
export class ConditionWarnings {
  readonly #byStage = new Map<string, Set<string>>();

  /** `onNew` is called once for each stage and text. */
  constructor(private readonly onNew: (stageId: string, text: string) => void = () => {}) {}

  add(stageId: string, text: string): void {
    const texts = this.#byStage.get(stageId) ?? new Set();
    if (texts.has(text)) return;
    this.#byStage.set(stageId, texts.add(text));
    this.onNew(stageId, text);
  }

  of(stageId: string): readonly string[] {
    return [...this.#byStage.get(stageId) ?? []];
  }

  clear(): void {
    this.#byStage.clear();
  }
}
