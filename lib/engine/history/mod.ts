/**
 * history: counts per minute and events of each pipeline, for the last 24 hours.
 *
 * In:  samples of the ledgers of this node, and the pipelines of the replicated state.
 * Out: the history of a pipeline on this node; `mergeHistories` sums up those of all nodes.
 * Owns: the folder `history` of the data directory.
 * Never: writes to the Raft log, or stops a node. A file that cannot be read or written is a warning.
 */
export { History, type Reading } from "./history.ts";
export { HistoryFiles } from "./history_files.ts";
export { HistoryRecorder } from "./history_recorder.ts";
export { mergeHistories, type PipelineHistory } from "./pipeline_history.ts";
