/** Streams the rows of a sheet that have a value. Its `dimension` can be wrong, and is not used. */
import { STEP_LIMITS } from "../../base/mod.ts";
import { ContentError } from "../file_text.ts";
import type { KnownCell } from "../typing/typing.ts";
import { damaged } from "./archive.ts";
import { isoCell, NUMBER, numberCell } from "./cell_values.ts";
import type { Sheet, Workbook } from "./workbook.ts";
import { type Attributes, parseXml, RichText, unescapeText, type XmlHandler } from "./xml.ts";

/** A cell without a usable value. `problem` follows its reference in a message. */
export type BadCell = { readonly kind: "error"; readonly text: string; readonly problem: string };

export type SheetCell = KnownCell | BadCell;

export type SheetRow = {
  /** The first is 1. */
  readonly number: number;
  /** By column; the last one has a value. */
  readonly cells: readonly (SheetCell | undefined)[];
};

const MAX_COLUMNS = 16_384;
const NO_VALUE: BadCell = {
  kind: "error",
  text: "=",
  problem: "has a formula without a stored value; open the workbook in a spreadsheet, and save it",
};

/** `onMerge` gets ranges such as `A2:A4`, after the last row. Throws FileError. */
export async function* readRows(
  workbook: Workbook,
  { part }: Sheet,
  onMerge?: (range: string) => void,
): AsyncGenerator<SheetRow[]> {
  const handler = new RowCollector(workbook, onMerge);
  const pieces = workbook.archive.read(part, STEP_LIMITS.workbookSheetBytes);
  for await (const _ of parseXml(part, pieces, handler)) yield handler.rows.splice(0);
  if (!handler.isComplete) throw damaged(`${part} ends too early`);
}

/** Such as `AB`; the first column is 0. */
export function columnLetters(index: number): string {
  return (index < 26 ? "" : columnLetters(Math.floor(index / 26) - 1)) +
    String.fromCharCode(65 + index % 26);
}

function columnOf(reference: string): number {
  let column = 0;
  for (let i = 0; reference.charCodeAt(i) >= 65; i++) {
    column = 26 * column + (reference.charCodeAt(i) & 31);
  }
  return column - 1;
}

class RowCollector implements XmlHandler {
  readonly rows: SheetRow[] = [];
  isComplete = false;
  readonly #inline = new RichText();
  #number = 0;
  #cells: (SheetCell | undefined)[] = [];
  #rowChars = 0;
  #column = -1;
  /** Undefined outside a cell. */
  #cell: Attributes | undefined;
  #value: string | undefined;
  #isInValue = false;
  #hasFormula = false;

  constructor(
    private readonly workbook: Workbook,
    private readonly onMerge: ((range: string) => void) | undefined,
  ) {}

  open(name: string, attributes: () => Attributes): void {
    if (name === "c") {
      const { r } = this.#cell = attributes();
      this.#column = r === undefined ? this.#column + 1 : columnOf(r);
      this.#value = undefined;
      this.#hasFormula = false;
    } else if (name === "v") {
      this.#isInValue = true;
      this.#value = "";
    } else if (name === "f") this.#hasFormula = true;
    else if (this.#cell !== undefined) this.#inline.open(name);
    else if (name === "row") {
      this.#number = Number(attributes().r) || this.#number + 1;
      this.#column = -1;
    } else if (name === "mergeCell") this.onMerge?.(attributes().ref ?? "");
  }

  text(text: string): void {
    if (this.#cell === undefined) return;
    this.#count(text);
    if (this.#isInValue) this.#value += text;
    else this.#inline.add(text);
  }

  close(name: string): void {
    if (name === "v") this.#isInValue = false;
    else if (name === "c") this.#closeCell();
    else if (this.#cell !== undefined) this.#inline.close(name);
    else if (name === "worksheet") this.isComplete = true;
    else if (name === "row") {
      if (this.#cells.length > 0) this.rows.push({ number: this.#number, cells: this.#cells });
      this.#cells = [];
      this.#rowChars = 0;
    }
  }

  #closeCell(): void {
    const cell = this.#toCell(this.#cell ?? {});
    this.#cell = undefined;
    if (cell === undefined || cell.text === "") return;
    if (this.#column < 0 || this.#column >= MAX_COLUMNS) {
      throw damaged(`a cell of row ${this.#number} has no valid column`);
    }
    this.#cells[this.#column] = cell;
  }

  #toCell({ t: type = "n", s: style }: Attributes): SheetCell | undefined {
    const { strings, styles, is1904, isUncalculated } = this.workbook;
    const inline = this.#inline.take();
    if (type === "inlineStr" && (inline !== "" || !this.#hasFormula)) {
      return { kind: "text", text: inline || unescapeText(this.#value ?? "") };
    }
    if (type === "str" && this.#value !== undefined) {
      return { kind: "text", text: unescapeText(this.#value) };
    }
    const text = this.#value?.trim() ?? "";
    if (text === "") return this.#hasFormula ? NO_VALUE : undefined;
    // XlsxWriter stores 0 for a formula that it cannot calculate.
    if (this.#hasFormula && isUncalculated && type === "n" && text === "0") return NO_VALUE;
    switch (type) {
      case "s": {
        const shared = strings[Number(text)];
        if (shared === undefined) throw damaged(`row ${this.#number} has an unknown string`);
        this.#count(shared);
        return { kind: "text", text: shared };
      }
      case "b":
        return { kind: "boolean", text: text === "0" || text === "false" ? "false" : "true" };
      case "d":
        return isoCell(text, styles[Number(style ?? 0)] ?? NUMBER);
      case "e":
        return {
          kind: "error",
          text,
          problem: `has the error ${text}; correct it, or list it in nulls`,
        };
      default:
        return numberCell(text, styles[Number(style ?? 0)] ?? NUMBER, is1904) ??
          { kind: "text", text };
    }
  }

  #count(text: string): void {
    const { sourceRecordBytes: limit } = STEP_LIMITS;
    if ((this.#rowChars += text.length) <= limit) return;
    throw new ContentError(
      `row ${this.#number} has more than ${limit} characters, which is the limit`,
    );
  }
}
