/** Formats what `describe pipeline` shows about records and stages. */
import type { HeldPartition__Output } from "../../../../proto/gen/conveyor_etl/router/HeldPartition.ts";
import type { Ledger__Output } from "../../../../proto/gen/conveyor_etl/router/Ledger.ts";
import type { PipelineConfig__Output } from "../../../../proto/gen/conveyor_etl/router/PipelineConfig.ts";
import type { PipelineStatus__Output } from "../../../../proto/gen/conveyor_etl/router/PipelineStatus.ts";
import type { StageStatus__Output } from "../../../../proto/gen/conveyor_etl/router/StageStatus.ts";
import { CLI_LIMITS, HELD_PARTITIONS_PER_SOURCE } from "../../../base/mod.ts";
import { formatCount, formatTime } from "../output/format.ts";
import { formatTable } from "../output/table.ts";

type StageEntry = readonly [stageId: string, status: StageStatus__Output];

/** For example `10 accepted: 6 delivered, 1 filtered, 1 dead, 2 waiting`. */
export function formatLedger(ledger: Ledger__Output): string {
  const { accepted, delivered, filtered, dead, waiting, on_one_disk, unreachable_nodes } = ledger;
  const gaps = describeGaps(ledger);
  const counts =
    `${accepted} accepted: ${delivered} delivered, ${filtered} filtered, ${dead} dead, ` +
    `${waiting} waiting${on_one_disk === "0" ? "" : ` (${on_one_disk} on one disk only)`}`;
  if (gaps !== "") return `${counts}; incomplete: ${gaps}`;
  if (describeHold(ledger) !== "") return `${counts}; ${describeHold(ledger)}`;
  if (unreachable_nodes.length === 0) return counts;
  return `${counts}; node ${unreachable_nodes.join(", ")} does not respond`;
}

/** "" unless the pipeline waits for the node that it is pinned to. */
function describeHold({ awaited_node: node }: Ledger__Output): string {
  return Number(node) > 0 ? `held: its node ${node} does not respond; more records can wait` : "";
}

/** The records that no count includes; "" if there are none. */
function describeGaps({ held, lost }: Ledger__Output): string {
  const describe = (text: string, partitions: readonly HeldPartition__Output[]) => {
    const nodes = [...new Set(partitions.map(({ node_id }) => node_id))];
    return nodes.length === 0 ? [] : `${text} ${nodes.join(", ")}`;
  };
  return [
    describe("records may have been lost with node", lost),
    describe("records may wait on node", held),
  ].flat().join("; ");
}

/** Tables of blocked stages, last errors, warnings, and the records of absent and removed nodes. */
export function formatProblems(status: PipelineStatus__Output | null): string[] {
  if (status === null) return [];
  const { held = [], lost = [] } = status.ledger ?? {};
  return [
    formatTable(
      ["BLOCKED STAGE", "SINCE", "REASON"],
      blockedStages(status).map(([id, { blocked_by, blocked_since }]) => {
        return [id, formatTime(blocked_since), blocked_by];
      }),
      "",
    ),
    formatTable(
      ["STAGE", "LAST ERROR AT", "LAST ERROR"],
      failedStages(status).map(([id, { last_error, last_error_at, last_error_is_past }]) => {
        return [
          id,
          formatTime(last_error_at),
          `${last_error_is_past ? "past: " : ""}${last_error}`,
        ];
      }),
      "",
    ),
    formatVanishedInput(status),
    formatTable(["STAGE", "WARNING"], warningsOf(status), ""),
    formatMissingRecords(held, lost),
  ].filter((table) => table !== "");
}

function formatVanishedInput({ vanished_input: vanished }: PipelineStatus__Output): string {
  if (!vanished) return "";
  const rows = vanished.notices.map((it) => [it.stage_id, formatTime(it.time), it.message]);
  return [
    formatTable(["STAGE", "FOUND AT", "VANISHED INPUT"], rows, ""),
    ...vanished.omitted === "0" ? [] : [`… and ${vanished.omitted} earlier`],
    '"dismiss PIPELINE" clears these notices',
  ].join("\n");
}

/** Tables of what waits for the sources in the systems that they read. */
export function formatLag(status: PipelineStatus__Output | null): string[] {
  const stages = Object.entries(status?.stage_statuses ?? {});
  const lags = stages.flatMap(([id, { lag }]) =>
    lag.map(({ partition, name, records }) => [id, String(partition), name, records])
  );
  const retained = stages.filter(([, { retained_bytes }]) => Number(retained_bytes) > 0)
    .map(([id, { retained_bytes }]) => [id, `${(Number(retained_bytes) / 1e6).toFixed(1)} MB`]);
  const behind = stages.flatMap(([id, { log_lag: lag }]) =>
    lag ? [[id, `${(Number(lag.ms) / 1e3).toFixed(1)} s`, `${lag.bytes} bytes`]] : []
  );
  return [
    formatTable(["SOURCE", "PARTITION", "INPUT", "LAG"], lags, ""),
    formatTable(["SOURCE", "BEHIND THE LOG", "DISTANCE"], behind, ""),
    formatTable(["SOURCE", "RETAINED WAL"], retained, ""),
  ].filter((table) => table !== "");
}

/** The table of the stages that have a cache, if there are any. */
export function formatCaches(status: PipelineStatus__Output | null): string[] {
  const rows = Object.entries(status?.stage_statuses ?? {}).flatMap(([id, stage]) => {
    const { cache_hits: hits, cache_misses: misses } = stage;
    const total = Number(hits) + Number(misses);
    return total > 0 ? [[id, hits, misses, `${Math.floor(100 * Number(hits) / total)} %`]] : [];
  });
  if (rows.length === 0) return [];
  return [formatTable(["STAGE", "CACHE HITS", "CACHE MISSES", "HIT RATE"], rows, "")];
}

/** Lost records come first: held ones arrive by themselves. */
function formatMissingRecords(
  held: readonly HeldPartition__Output[],
  lost: readonly HeldPartition__Output[],
): string {
  const rows = [
    ...lost.map((it) => formatHeldPartition(it, `lost with node ${it.node_id}; push them again`)),
    ...held.map((it) => formatHeldPartition(it, `waiting for node ${it.node_id}`)),
  ];
  const omitted = rows.splice(CLI_LIMITS.listedPartitions).length;
  const table = formatTable(["SOURCE", "PARTITION", "AFTER OFFSET", "RECORDS"], rows, "");
  if (omitted === 0) return table;
  return held.length < HELD_PARTITIONS_PER_SOURCE
    ? `${table}\n… and ${omitted} more; -o json lists all`
    : `${table}\n… and at least ${omitted} more; -o json lists these`;
}

function formatHeldPartition(
  { source_id, partition, after_offset }: HeldPartition__Output,
  records: string,
): string[] {
  return [source_id, String(partition), after_offset, records];
}

/** Whether all sources have read their input to its end, and no record waits. */
export function isFinished(
  { stages }: PipelineConfig__Output,
  status: PipelineStatus__Output | null,
): boolean {
  const sources = stages.filter(({ stage_type }) => stage_type === "STAGE_TYPE_SOURCE");
  return status?.ledger?.waiting === "0" && describeGaps(status.ledger) === "" &&
    sources.every(({ id }) => status.stage_statuses[id]?.finished);
}

/** Without the notices of vanished input, which are shown on their own. */
function warningsOf(
  { stage_statuses, vanished_input }: PipelineStatus__Output,
): [string, string][] {
  const notices = new Set(vanished_input?.notices.map(({ message }) => message));
  return Object.entries(stage_statuses).flatMap(([id, { warnings }]) =>
    warnings.filter((it) => !notices.has(it)).map((warning): [string, string] => [id, warning])
  );
}

/** For example `10 records that the source could not read`; "" for none. */
export function formatSkipped(status: PipelineStatus__Output | null): string {
  const count = Object.values(status?.stage_statuses ?? {})
    .reduce((sum, { records_skipped }) => sum + Number(records_skipped), 0);
  return count === 0 ? "" : `${formatCount(count, "record")} that the source could not read`;
}

/** The stage that has been blocked the longest comes first. */
function blockedStages(status: PipelineStatus__Output): StageEntry[] {
  return Object.entries(status.stage_statuses)
    .filter(([, { blocked_by }]) => blocked_by !== "")
    .sort(([, a], [, b]) => compareTimes(a.blocked_since, b.blocked_since));
}

/** The most recent error comes first. */
function failedStages(status: PipelineStatus__Output): StageEntry[] {
  return Object.entries(status.stage_statuses)
    .filter(([, { last_error }]) => last_error !== "")
    .sort(([, a], [, b]) => compareTimes(b.last_error_at, a.last_error_at));
}

type Time = StageStatus__Output["last_error_at"];

function compareTimes(a: Time, b: Time): number {
  return Number(a?.seconds ?? 0) - Number(b?.seconds ?? 0) || (a?.nanos ?? 0) - (b?.nanos ?? 0);
}
