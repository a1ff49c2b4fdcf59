import { MULTILINE_LIMITS } from "../../base/mod.ts";

export type Line = {
  /** The line without its line break. */
  readonly text: string;
  readonly byteCount: number;
  /** Set if the transport knows that the line belongs to the one before it. */
  readonly isContinuation?: boolean;
};

/** What a rule knows about a record after one of its lines. */
export type JoinState = {
  /** A tentative line belongs to the record only if a later line does. */
  readonly isTentative: boolean;
  /** Returns undefined if the line cannot continue the record. */
  readonly next: (text: string) => JoinState | undefined;
};

/** Returns the state after the second line of a record, or undefined if the first line stands alone. */
export type JoinRule = (first: string, second: string) => JoinState | undefined;

export type Joining = {
  readonly rule: JoinRule;
  readonly maxBytes: number;
  /** Called when a limit of size ends a record. */
  readonly onSplit: () => void;
};

export type Joined<L> = readonly [L, ...L[]];

const CONTINUED: JoinState = { isTentative: false, next: () => undefined };

/**
 * Groups the lines of one stream into records. The result depends only on the lines from the start of a record on,
 * so a restart needs only that place.
 */
export class LineJoiner<L extends Line> {
  readonly #lines: L[] = [];
  /** The lines that the rule has accepted for the first record, and those of them that are certain. */
  #acceptedCount = 1;
  #certainCount = 1;
  /** The size of the accepted lines after the first. */
  #addedBytes = 0;
  #state: JoinState | undefined;
  #end: "open" | "rule" | "size" = "open";

  constructor(private readonly joining: Joining) {}

  get first(): L | undefined {
    return this.#lines[0];
  }

  get last(): L | undefined {
    return this.#lines.at(-1);
  }

  /** Whether the end of the first record is known. */
  get hasRecord(): boolean {
    return this.#end !== "open";
  }

  add(line: L): void {
    this.#lines.push(line);
    this.#scan();
  }

  /** Removes the first record. Without `hasRecord`, it ends with its last certain line. Requires a line. */
  take(): Joined<L> {
    if (this.#end === "size") this.joining.onSplit();
    const record = this.#certainCount === 1
      ? [this.#lines.shift()]
      : this.#lines.splice(0, this.#certainCount);
    this.#acceptedCount = 1;
    this.#certainCount = 1;
    this.#addedBytes = 0;
    this.#state = undefined;
    this.#end = "open";
    this.#scan();
    return record as [L, ...L[]];
  }

  #scan(): void {
    const { maxBytes } = this.joining;
    const first = this.#lines[0] as L;
    while (this.#end === "open" && this.#acceptedCount < this.#lines.length) {
      const line = this.#lines[this.#acceptedCount++] as L;
      const state = this.#state = this.#advance(first, line);
      this.#addedBytes += line.byteCount + 1;
      const bytes = first.byteCount + this.#addedBytes;
      if (state === undefined) this.#end = "rule";
      else if (state.isTentative) {
        const count = this.#acceptedCount - this.#certainCount;
        if (count > MULTILINE_LIMITS.tentativeLines || bytes > 2 * maxBytes) this.#end = "rule";
      } else if (bytes > maxBytes || this.#acceptedCount > MULTILINE_LIMITS.lines) {
        this.#end = "size";
      } else this.#certainCount = this.#acceptedCount;
    }
  }

  #advance(first: L, { text, isContinuation }: L): JoinState | undefined {
    if (isContinuation) return CONTINUED;
    return this.#state ? this.#state.next(text) : this.joining.rule(first.text, text);
  }
}

export function joinTexts(lines: Joined<Line>): string {
  return lines.length === 1 ? lines[0].text : lines.map(({ text }) => text).join("\n");
}
