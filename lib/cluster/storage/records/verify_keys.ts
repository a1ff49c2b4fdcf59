import { existsSync } from "node:fs";
import type { DatabaseSync } from "node:sqlite";
import { damagedError } from "./block.ts";

/**
 * Deno KV has every key twice: in its table, and in an index. Both are sorted, so SQLite merges them. The type
 * of the value makes it read the table, but not the pages of large values.
 */
const MISSING_KEY = `
  SELECT k FROM kv INDEXED BY kv_expiration_ms_idx WHERE expiration_ms = -1
  EXCEPT SELECT k FROM kv WHERE typeof(v) != '' ORDER BY 1 LIMIT 1`;

/**
 * Throws FatalError if a closed database has lost a key. One wrong bit in a key or in the header of a page hides
 * entries from every read, so their checksums do not reveal it. They would count as deleted, and so would their copies.
 */
export async function verifyKeys(path: string): Promise<void> {
  if (!existsSync(path)) return;
  const sqlite = await import("node:sqlite");
  let database: DatabaseSync | undefined;
  let isKeyMissing = false;
  try {
    database = new sqlite.DatabaseSync(path, { readOnly: true });
    isKeyMissing = database.prepare(MISSING_KEY).get() !== undefined;
  } catch (error) {
    // A file can be new or on a full disk. Deno KV reports what keeps it from opening one.
    if (/malformed/.test(`${error}`)) throw damagedError("a page is malformed");
  } finally {
    database?.close();
  }
  if (isKeyMissing) throw damagedError("a key is missing");
}
