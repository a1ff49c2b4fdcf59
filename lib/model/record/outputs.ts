/** The outputs of a pass, while they wait for the next stage: their payloads as lines of a few buffers. */
import { DELIVERY_LIMITS, KIB } from "../../base/mod.ts";
import { ByteOutput } from "./bytes/byte_output.ts";
import { type Lines, Utf8Text } from "./bytes/utf8_text.ts";
import type { CellRows } from "./cells/cell_rows.ts";
import { addObjects, type JsonObjects } from "./cells/object_cells.ts";
import type { StepRecord } from "./record.ts";
import { type Listed, RecordList, type RecordOrigin } from "./record_list.ts";
import type { Result, StepResult } from "./result.ts";
import type { Shape } from "./shape.ts";

const PAGE_BYTES = 64 * KIB;
const NEWLINE = 0x0a;
const UNCHANGED = -1;
/** The page that is being written, and its writer. A pass that needs it ends the page of the one before. */
const NEXT_PAGE = new ByteOutput();
let pageOwner: Outputs | undefined;

/** Consecutive outputs with a new payload, from `first` on. */
type Page = { readonly text: Utf8Text; readonly first: number; readonly isLines: boolean };

export class Outputs implements RecordOrigin<StepRecord>, JsonObjects {
  /** By output: the position of its input, its page or `UNCHANGED`, and its end in that. */
  readonly #positions: number[] = [];
  readonly #pageNumbers: number[] = [];
  readonly #ends: number[] = [];
  readonly #shapes: (Shape | undefined)[] = [];
  readonly #indexes: number[] = [];
  readonly #sizes: number[] = [];
  readonly #pages: Page[] = [];
  /** The first output in `NEXT_PAGE`. */
  #firstOpen = 0;
  /** Whether all new payloads are valid objects. */
  #areObjects = true;
  #list: RecordList | undefined;

  constructor(private readonly inputs: RecordList) {}

  /** Returns a result that equals the given one, and refers to no record. `input` is that at `position`. */
  add(position: number, input: StepRecord, result: StepResult): StepResult {
    if (result.kind !== "outputs" || result.records.length !== 1) return result;
    const output = result.records[0] as StepRecord;
    let { size } = output;
    if (output === input) {
      this.#endPage();
      this.#pageNumbers.push(UNCHANGED);
      this.#shapes.push(undefined);
    } else if (output.isVersionOf(input)) {
      if (NEXT_PAGE.size + size > PAGE_BYTES) this.#endPage();
      if (pageOwner !== this) this.#startPage();
      size -= output.payloadSize + NEXT_PAGE.size;
      output.writePayload(NEXT_PAGE);
      size += NEXT_PAGE.size;
      NEXT_PAGE.addByte(0);
      this.#pageNumbers.push(this.#pages.length);
      this.#shapes.push(output.shape);
      this.#areObjects &&= output.isKnownObject;
    } else return result;
    this.#ends.push(NEXT_PAGE.size);
    this.#indexes.push(output.index);
    this.#sizes.push(size);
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
    const payload = this.textAt(at);
    return payload
      ? input.restore(payload, this.sizeAt(at), this.shapeAt(at), this.#areObjects)
      : input;
  }

  /** Undefined if the pass has not changed the record. */
  textAt(at: number): Utf8Text | undefined {
    const number = this.#pageNumbers[at] as number;
    const page = number === UNCHANGED ? undefined : this.#pages[number] as Page;
    return page?.text.part(this.#startOf(at, page), (this.#ends[at] as number) - 1);
  }

  shapeAt(at: number): Shape | undefined {
    return this.#shapes[at];
  }

  /** Records that the pass has only filtered keep their cells. */
  addCells(from: number, to: number, rows: CellRows): number {
    if (this.#pageNumbers[from] !== UNCHANGED) return addObjects(this, from, to, rows);
    let end = from;
    while (end < to && this.#pageNumbers[end] === UNCHANGED) end++;
    return this.inputs.pick(this.#positions.slice(from, end)).readCells(0, end - from, rows);
  }

  linesOf(from: number, to: number, bulkShape?: Shape): Lines | undefined {
    const parts: Lines[number][] = [];
    let end = from;
    for (let at = from; at < to; at = end) {
      const number = this.#pageNumbers[at] as number;
      while (end < to && this.#pageNumbers[end] === number) end++;
      const page = number === UNCHANGED ? undefined : this.#pages[number] as Page;
      const own = page === undefined
        ? this.inputs.pick(this.#positions.slice(at, end)).lines(bulkShape)
        : page.isLines && bulkShape === undefined &&
          [page.text.part(this.#startOf(at, page), this.#ends[end - 1] as number)];
      if (!own) return undefined;
      for (const part of own) parts.push(part);
    }
    return parts;
  }

  #startOf(at: number, { first }: Page): number {
    return at === first ? 0 : this.#ends[at - 1] as number;
  }

  #startPage(): void {
    if (pageOwner !== undefined) pageOwner.#endPage();
    pageOwner = this;
    this.#firstOpen = this.#positions.length;
  }

  #endPage(): void {
    if (pageOwner !== this) return;
    pageOwner = undefined;
    const first = this.#firstOpen;
    // The ends get their line breaks after the search for those within payloads.
    const isLines = !NEXT_PAGE.includes(NEWLINE);
    const bytes = NEXT_PAGE.bytes.slice(0, NEXT_PAGE.size);
    NEXT_PAGE.clear();
    for (let at = first; at < this.#ends.length; at++) bytes[this.#ends[at]! - 1] = NEWLINE;
    this.#pages.push({ text: Utf8Text.ofBytes(bytes), first, isLines });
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
