/**
 * databases: the SQL sink, the readers of tables and changes, mirrors and the cut-over.
 *
 * In:  the `Dialect`, `Connection` and `ChangeLog` of a connector; records.
 * Out: rows in tables, records of rows, and the results of `verify` and `cutover`.
 * Never: loads a driver, or opens a connection itself.
 *
 * Connectors import the parts that they need directly, so that large ones are loaded on first use.
 */
export {
  describeShortcuts,
  findObstacles,
  findUnusedConversions,
} from "./changes/plan/obstacles.ts";
export type { ReaderOptions } from "./changes/change_reader.ts";
export { listNames, select } from "./changes/selection.ts";
export { sendRequests } from "./mirror/requests.ts";
export { type OtherSink, sharesTarget } from "./mirror/shared_target.ts";
export { newVerdict, type Verdict, Verification } from "./mirror/verify.ts";
export { whyNotExactlyOnce } from "./sql/exactly_once/check.ts";
export { checkMirrorSource } from "./changes/exposed_tables.ts";
