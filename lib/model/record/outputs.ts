/** The outputs of a pass, while they wait for the next stage: their payloads as lines of a few strings. */
import { DELIVERY_LIMITS } from "../../base/mod.ts";
import type { CellRows } from "./cells/cell_rows.ts";
import type { Layout } from "./json/layout.ts";
import type { StepRecord } from "./record.ts";
import { type Lines, type Listed, RecordList, type RecordOrigin } from "./record_list.ts";
import type { Result, StepResult } from "./result.ts";
import type { Shape } from "./shape.ts";

/** V8 moves a larger string out of the young generation, where it stays until a major collection. */
const PAGE_CHARS = 16 * 1_024;
const UNCHANGED = -1;

/** Consecutive outputs with a new payload, from `first` on. */
type Page = { readonly text: string; readonly first: number; readonly isLines: boolean };

/** What consecutive outputs share. */
type Form = { readonly layout: Layout | undefined; readonly shape: Shape | undefined };

export class Outputs implements RecordOrigin<StepRecord> {
  /** By output: the position of its input, its page or `UNCHANGED`, and its end in that. */
  readonly #positions: number[] = [];
  readonly #pageNumbers: number[] = [];
  readonly #ends: number[] = [];
  readonly #forms: Form[] = [];
  readonly #indexes: number[] = [];
  readonly #sizes: number[] = [];
  readonly #pages: Page[] = [];
  /** The payloads of the next page. */
  #texts: string[] = [];
  #chars = 0;
  #form: Form = { layout: undefined, shape: undefined };
  #list: RecordList | undefined;

  constructor(private readonly inputs: RecordList) {}

  /** Returns a result that equals the given one, and refers to no record. `input` is that at `position`. */
  add(position: number, input: StepRecord, result: StepResult): StepResult {
    if (result.kind !== "outputs" || result.records.length !== 1) return result;
    const output = result.records[0] as StepRecord;
    if (output === input) {
      this.#endPage();
      this.#pageNumbers.push(UNCHANGED);
    } else if (output.isVersionOf(input)) {
      const { text, layout, shape } = output;
      if (layout !== this.#form.layout || shape !== this.#form.shape) {
        this.#form = { layout, shape };
      }
      if (this.#chars + text.length > PAGE_CHARS) this.#endPage();
      this.#texts.push(text);
      this.#chars += text.length + 1;
      this.#pageNumbers.push(this.#pages.length);
    } else return result;
    this.#ends.push(this.#chars);
    this.#forms.push(this.#form);
    this.#indexes.push(output.index);
    this.#sizes.push(output.size);
    return new OneOutput(this, this.#positions.push(position) - 1);
  }

  /** After the last `add`. */
  get list(): RecordList {
    this.#endPage();
    return this.#list ??= RecordList.from(this, this.#indexes, this.#sizes);
  }

  sizeAt(at: number): number {
    return this.#sizes[at] as number;
  }

  recordAt(at: number): StepRecord {
    const input = this.inputs.at(this.#positions[at] as number);
    const page = this.#pages[this.#pageNumbers[at] as number];
    if (page === undefined) return input;
    const text = page.text.slice(this.#startOf(at, page), (this.#ends[at] as number) - 1);
    const { layout, shape } = this.#forms[at] as Form;
    return input.restore(text, this.#sizes[at] as number, layout, shape);
  }

  /** Records that the pass has only filtered keep their cells. */
  addCells(from: number, to: number, rows: CellRows): number {
    let end = from;
    while (end < to && this.#pages[this.#pageNumbers[end] as number] === undefined) end++;
    return this.inputs.pick(this.#positions.slice(from, end)).readCells(0, end - from, rows);
  }

  linesOf(from: number, to: number, bulkShape?: Shape): Lines | undefined {
    const parts: string[] = [];
    let end = from;
    for (let at = from; at < to; at = end) {
      const number = this.#pageNumbers[at] as number;
      while (end < to && this.#pageNumbers[end] === number) end++;
      const page = this.#pages[number];
      const own = page === undefined
        ? this.inputs.pick(this.#positions.slice(at, end)).lines(bulkShape)
        : page.isLines && bulkShape === undefined &&
          [page.text.slice(this.#startOf(at, page), this.#ends[end - 1])];
      if (!own) return undefined;
      for (const part of own) parts.push(part);
    }
    return parts;
  }

  #startOf(at: number, { first }: Page): number {
    return at === first ? 0 : this.#ends[at - 1] as number;
  }

  #endPage(): void {
    const count = this.#texts.length;
    if (count === 0) return;
    this.#texts.push("");
    const text = this.#texts.join("\n");
    const first = this.#positions.length - count;
    this.#pages.push({ text, first, isLines: countLines(text) === count });
    [this.#texts, this.#chars] = [[], 0];
  }
}

class OneOutput {
  constructor(readonly outputs: Outputs, readonly at: number) {}

  get kind(): "outputs" {
    return "outputs";
  }

  get records(): readonly StepRecord[] {
    return [this.outputs.list.at(this.at)];
  }
}

type AnyResult = Result<StepRecord> | { readonly kind: "dead" };

/** The outputs of all results, in order. */
export function outputsOf(results: readonly AnyResult[]): RecordList {
  const lists: RecordList[] = [];
  let source: Outputs | undefined;
  let [positions, records]: [number[], StepRecord[]] = [[], []];
  const endRun = (): void => {
    lists.push(source?.list.pick(positions) ?? RecordList.of(records));
    [positions, records] = [[], []];
  };
  for (const result of results) {
    if (result.kind !== "outputs") continue;
    const own = result instanceof OneOutput ? result.outputs : undefined;
    if (own !== source) endRun();
    source = own;
    if (result instanceof OneOutput) positions.push(result.at);
    else for (const record of result.records) records.push(record);
  }
  endRun();
  return RecordList.concat(lists);
}

/** Costs less than `records.length`. */
export function countOutputs<R>(result: Result<R> & { readonly kind: "outputs" }): number {
  return result instanceof OneOutput ? 1 : result.records.length;
}

/** The memory that a result takes beyond that of its input, which has `inputSize` bytes. */
export function growthOf(result: Result<Listed>, inputSize: number): number {
  if (result instanceof OneOutput) return Math.max(0, result.outputs.sizeAt(result.at) - inputSize);
  if (result.kind !== "outputs") return 0;
  const { recordOverheadBytes } = DELIVERY_LIMITS;
  let bytes = -inputSize - recordOverheadBytes;
  for (const { size } of result.records) bytes += size + recordOverheadBytes;
  for (const step of result.inner ?? []) {
    if (step.result.kind === "failed") bytes += step.record.size + recordOverheadBytes;
  }
  return Math.max(0, bytes);
}

/** The reason of a dead letter whose outputs exceed `limitBytes`. */
export function describeGrowth(limitBytes: number): string {
  return `the outputs of the record need too much memory: the limit is ${limitBytes} bytes more ` +
    "than the record; copy fewer fields to each output, send smaller records, or give the node more memory";
}

function countLines(text: string): number {
  let count = 0;
  for (let at = text.indexOf("\n"); at >= 0; at = text.indexOf("\n", at + 1)) count++;
  return count;
}
