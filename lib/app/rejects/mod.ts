/**
 * rejects: reads and corrects the lines in which jobs keep their dead letters.
 *
 * In:  a line of `--rejects`, from a file or from the replicated state.
 * Out: its record and its failure; the line with a corrected record.
 * Never: reads or writes a file.
 */
export { correctLine } from "./correct_line.ts";
export { EXPORTED_RECORD, toBytes } from "./exported_record.ts";
export { readFailure, readLine, type RejectFailure } from "./read_line.ts";
