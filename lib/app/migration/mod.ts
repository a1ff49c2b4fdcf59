/**
 * migration: opens the data directories of all releases.
 *
 * In:  the path of a data directory.
 * Out: its open stores, in formats that the rest of the program reads.
 * Owns: the layout of the records of version 0.1.0; the files of jobs up to 0.7.0; the raise of a directory's format.
 * Never: changes stored data in place. After a crash or a failure, all of it is old or all of it is new.
 */
export { migrateJobReceipts } from "./job_receipts.ts";
export { openMigratedDataDir } from "./open_data_dir.ts";
export { locateDataDir } from "./locate_data_dir.ts";
