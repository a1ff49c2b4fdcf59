/**
 * storage: the files of a node's data directory.
 *
 * In:  log entries with term and vote, snapshots in chunks, the node's identity, unfinished records.
 * Out: the same data after a restart or crash, verified; promises that resolve once a write is on
 *      disk.
 * Owns: the files and their format.
 * Never: repairs damaged data by guessing; it throws FatalError instead.
 */
export * from "./backups/backup_files.ts";
export * from "./data_dir.ts";
export { decodeChecksummed, DIRECTORY_FORMAT, FORMAT } from "./files/checksummed_json.ts";
export { openPrivateKv } from "./files/private_kv.ts";
export { syncDirectory } from "./files/replace_file.ts";
export * from "./files/save_file.ts";
export * from "./identity/identity_file.ts";
export * from "./identity/identity_store.ts";
export * from "./log/kv_log_store.ts";
export * from "./log/log_store.ts";
export * from "./memory_dir.ts";
export * from "./records/kv_record_store.ts";
export * from "./records/record_mark_file.ts";
export * from "./records/record_store.ts";
export * from "./snapshots/kv_snapshot_store.ts";
export * from "./snapshots/snapshot_store.ts";
export { copiedPipelineId, originOfCopy, REPLAYED } from "./records/copied_letters.ts";
export { prepareWorkerDir } from "./worker_dir.ts";
export { type CrashCounter, openCrashCounter } from "./crash_counter.ts";
