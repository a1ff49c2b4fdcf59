/** A workbook is replaced as a whole, also if the job writes only one of its sheets. */
import { DecisionError } from "../../steps/step.ts";
import type { ReadableFile } from "../input.ts";
import { listNames } from "../known_names.ts";
import { readRows } from "../xlsx/sheet_rows.ts";
import { openWorkbook, type Sheet, type Workbook } from "../xlsx/workbook.ts";
import { sheetNameFor } from "../xlsx/write/workbook.ts";
import type { ObjectStore } from "./object_sink.ts";

/** Throws DecisionError if the workbook `target` has values in sheets other than `wanted`. */
export async function refuseLostSheets(
  store: Pick<ObjectStore, "readFirst">,
  target: string,
  wanted: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const written: string[] = [];
  for (const name of wanted) written.push(sheetNameFor(name, written));
  const kept = new Set(written.map((name) => name.toLowerCase()));
  const lost: string[] = [];
  const findLost = async (file: ReadableFile): Promise<void> => {
    const workbook = await openWorkbook(file);
    for (const sheet of workbook.sheets.filter(({ name }) => !kept.has(name.toLowerCase()))) {
      if (await hasValues(workbook, sheet).catch(() => true)) lost.push(sheet.name);
    }
  };
  // A file that cannot be read can still be replaced.
  await store.readFirst?.(target, signal, findLost).catch(() => {});
  if (lost.length === 0) return;
  throw new DecisionError({
    text: `${target} is replaced as a whole, and would lose these sheets: ${listNames(lost)}; ` +
      "write to another file, or set dropSheets: true",
    options: [["dropSheets", "true"]],
  });
}

async function hasValues(workbook: Workbook, sheet: Sheet): Promise<boolean> {
  for await (const rows of readRows(workbook, sheet)) if (rows.length > 0) return true;
  return false;
}
