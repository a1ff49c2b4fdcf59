/** What the process of a scheduled run needs of `once`. */
export { CommandError, EXIT } from "../errors.ts";
export type { Io } from "../io.ts";
export { type NodeParts, toOnceInvocation } from "./on_node.ts";
export { ProblemReport } from "./problem_report.ts";
export { parseReject } from "./reject_line.ts";
export type { RejectStore } from "./rejects_file.ts";
export { runPipelines } from "./run_pipelines.ts";
