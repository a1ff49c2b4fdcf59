/** A workbook that a job is filling. Its rows wait in a spool, as XML. */
import { Buffer } from "node:buffer";
import { STEP_LIMITS } from "../../base/mod.ts";
import { quote } from "../file_text.ts";
import { OTHER_FORMAT, Sheet, SheetLimitError } from "../xlsx/write/sheet.ts";
import { sheetNameFor, writeWorkbook } from "../xlsx/write/workbook.ts";
import type { Reporter } from "../../steps/step.ts";
import type { Spool } from "./spool.ts";

export const DEFAULT_SHEET = "Sheet1";

export class OpenWorkbook {
  /** By the name that was asked for. */
  readonly #sheets = new Map<string, Sheet>();
  #bytes = 0;

  constructor(
    private readonly spool: Spool<Sheet>,
    private readonly status: Reporter,
  ) {}

  get hasRows(): boolean {
    return this.#bytes > 0;
  }

  /** The names of the sheets, as the records have given them. */
  get sheetNames(): string[] {
    return this.#sheets.size === 0 ? [DEFAULT_SHEET] : [...this.#sheets.keys()];
  }

  /** Throws SheetLimitError. */
  sheet(wanted: string): Sheet {
    const known = this.#sheets.get(wanted);
    if (known !== undefined) return known;
    const { workbookSheets } = STEP_LIMITS;
    if (this.#sheets.size >= workbookSheets) {
      throw new SheetLimitError(
        `the workbook would have more than ${workbookSheets} sheets, which is the limit; select ` +
          "fewer tables, or write a file for each",
      );
    }
    const name = sheetNameFor(wanted, Array.from(this.#sheets.values(), (it) => it.name));
    if (name !== wanted) {
      const text = `the sheet for ${quote(wanted)} is named ${quote(name)}, as Excel requires`;
      this.status.report({ kind: "note", text });
    }
    const sheet = new Sheet(name);
    this.#sheets.set(wanted, sheet);
    return sheet;
  }

  /** Throws SheetLimitError. */
  addRows(sheet: Sheet, xml: string): void {
    const bytes = Buffer.from(xml);
    const { writtenWorkbookBytes } = STEP_LIMITS;
    if ((this.#bytes += bytes.length) > writtenWorkbookBytes) {
      throw new SheetLimitError(
        `the workbook would unpack to more than ${writtenWorkbookBytes} bytes, which is the ` +
          `limit; select less, or ${OTHER_FORMAT}`,
      );
    }
    this.spool.add(sheet, bytes);
  }

  encode(): AsyncIterable<Uint8Array> {
    // A workbook without a sheet is invalid.
    if (this.#sheets.size === 0) this.sheet(DEFAULT_SHEET);
    return writeWorkbook(
      Array.from(this.#sheets.values(), (it) => ({ name: it.name, content: this.#read(it) })),
    );
  }

  async *#read(sheet: Sheet): AsyncGenerator<Uint8Array> {
    yield Buffer.from(sheet.head);
    yield* this.spool.read(sheet);
    yield Buffer.from(sheet.tail);
  }
}
