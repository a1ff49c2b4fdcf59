/** A workbook is replaced as a whole, also if the job writes only one of its sheets. */
import type { Warning } from "../../base/mod.ts";
import { listNames } from "../known_names.ts";
import { readSheetNames } from "../xlsx/workbook.ts";
import { sheetNameFor } from "../xlsx/write/workbook.ts";
import type { ObjectStore } from "./object_sink.ts";

/** Returns a warning if the workbook `target` has sheets other than `wanted`. */
export async function findLostSheets(
  store: Pick<ObjectStore, "readFirst">,
  target: string,
  wanted: readonly string[],
  signal: AbortSignal,
): Promise<Warning[]> {
  const old: string[] = [];
  // A file that cannot be read can still be replaced.
  await store.readFirst?.(target, signal, async (file) => {
    old.push(...await readSheetNames(file));
  }).catch(() => {});
  const written: string[] = [];
  for (const name of wanted) written.push(sheetNameFor(name, written));
  const kept = new Set(written.map((name) => name.toLowerCase()));
  const lost = old.filter((name) => !kept.has(name.toLowerCase()));
  if (lost.length === 0) return [];
  return [{
    code: "target_layout",
    text: `${target} is replaced as a whole, and loses these sheets: ${listNames(lost)}`,
  }];
}
