import { toSlashes } from "../../base/paths/mod.ts";
import { fileIdOf } from "../../formats/files/file_id.ts";
import { databasePlaces } from "../../steps/places/database_places.ts";
import type { Places } from "../../steps/places/place.ts";

const MAGIC = "SQLite format 3\0";

export const SQLITE_PLACES: Places = databasePlaces("sqlite", async ({ text }) => {
  const hasScheme = text.startsWith("sqlite:");
  const path = toSlashes(text.replace(/^sqlite:(\/\/)?/, ""));
  if (!hasScheme && /^[\w+.-]+:\/\//.test(text)) return undefined;
  const isDatabase = hasScheme || /\.(db3?|sqlite3?)$/i.test(path) || await hasMagic(path);
  if (!isDatabase) return undefined;
  return { id: await fileIdOf(path), options: { path } };
});

async function hasMagic(path: string): Promise<boolean> {
  try {
    // Reading a pipe would take bytes from it.
    if (!(await Deno.stat(path)).isFile) return false;
    using file = await Deno.open(path);
    const head = new Uint8Array(MAGIC.length);
    await file.read(head);
    return String.fromCharCode(...head) === MAGIC;
  } catch {
    return false;
  }
}
