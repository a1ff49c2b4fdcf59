/**
 * formats: reads and writes CSV, JSON, Parquet, Avro and workbooks, whatever the transport.
 *
 * In:  a `ReadableFile`, or records for a file or an object.
 * Out: records with their positions, or the bytes of a file; the rules for the paths of steps.
 * Owns: temporary files.
 * Never: knows a connector, or stores a position.
 *
 * Connectors import the parts that they need directly, so that large ones are loaded on first use.
 */
export { readCorrectedRow } from "./csv/corrected_row.ts";
export { AllowedFiles, type AllowedFolders } from "./files/allowed_files.ts";
export { checkReplaceable, explainBusy } from "./files/busy_file.ts";
export { isStandardInput, StandardInput } from "./files/standard_input.ts";
export { wouldRead } from "./files/path_patterns.ts";
export { isReadByName } from "./known_names.ts";
export { checkReadable } from "./options/file_names.ts";
export { destinationOf } from "./files/real_path.ts";
export { outputFormatOf } from "./output_names.ts";
