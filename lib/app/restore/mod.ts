/**
 * restore: data directories from backups, and from the data directories of stopped nodes.
 *
 * In:  a backup or a data directory, and the path of a new one.
 * Out: a data directory that becomes the first node of a new cluster when a node starts on it.
 * Owns: the file `RESTORED_BACKUP`, from which that node takes its state.
 * Never: changes what it restores from, or deletes a file of a node. `refillRecords` moves some aside.
 */
export { refillRecords } from "./refill_records.ts";
export * from "./restored_dir.ts";
export { restoreDataDir } from "./restore_data_dir.ts";
