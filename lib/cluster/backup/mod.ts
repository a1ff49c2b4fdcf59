/**
 * backup: the format of backup files.
 *
 * In:  a frozen state and what it was taken from.
 * Out: the bytes of a backup; from such bytes the same state, verified.
 * Owns: the format.
 * Never: reads or writes files, or changes a cluster.
 */
export * from "./backup_format.ts";
