import { type Clock, FIGURE_NAMES, STAGE_FIGURES, type StageFigure } from "../../base/mod.ts";
import type { MissingRecords, PipelineStats, RecordRouter, StageStats } from "../../engine/mod.ts";
import { type MetricFamilies, type Sample, single } from "./metric_families.ts";

export type RecordSource = Pick<RecordRouter, "buffer"> & {
  readonly intake: Pick<RecordRouter["intake"], "counts">;
  readonly pipelines: () => readonly PipelineStats[];
  /** By pipeline. */
  readonly missing: () => ReadonlyMap<string, MissingRecords>;
};

/** Returns undefined until the node accepts records. */
export type GetRecordSource = () => RecordSource | undefined;

const STAGE_LABELS = ["pipeline", "stage"];

export function addRecordMetrics(
  families: MetricFamilies,
  getSource: GetRecordSource,
  clock: Clock,
): void {
  addNodeTotals(families, getSource, clock);
  // A scrape reads all its families in one turn, and they share the statistics.
  let all: readonly PipelineStats[] | undefined;
  const getAll = (): readonly PipelineStats[] => {
    if (all === undefined) queueMicrotask(() => all = undefined);
    return all ??= getSource()?.pipelines() ?? [];
  };
  const getPipelines = () => getAll().filter(({ isDeleted }) => !isDeleted);
  addDeadLetters(families, getAll);
  addStages(families, getPipelines);
  addLedger(families, getPipelines);
  addMissing(families, () => [...getSource()?.missing() ?? []]);
}

function addNodeTotals(families: MetricFamilies, getSource: GetRecordSource, clock: Clock): void {
  const flow = () => getSource()?.buffer.flow;
  families.counter({
    name: "conveyor_records_pushed_total",
    help: "Records pushed by sources, by result. Accepted records are on disk.",
    labels: ["result"],
    read: () => {
      const { accepted = 0, duplicate = 0, rejected = 0 } = getSource()?.intake.counts ?? {};
      return [
        [{ result: "accepted" }, accepted],
        [{ result: "duplicate" }, duplicate],
        [{ result: "rejected" }, rejected],
      ];
    },
  });
  families.gauge({
    name: "conveyor_buffer_used_records",
    help: "Accepted records that are not finished, in all pipelines.",
    read: () => single(flow()?.capacity.used),
  });
  families.gauge({
    name: "conveyor_buffer_capacity_records",
    help: "Maximum number of unfinished records (buffer.max_total_records).",
    read: () => single(flow()?.capacity.limit),
  });
  families.gauge({
    name: "conveyor_buffer_credits",
    help: "Credits granted to sources and not used yet.",
    read: () => single(flow()?.credits.outstanding(clock.monotonic())),
  });
}

/** Every accepted record of a pipeline is in exactly one of the other counts. */
function addLedger(families: MetricFamilies, getPipelines: () => readonly PipelineStats[]): void {
  families.gauge({
    name: "conveyor_ledger_records",
    help: "Records of a pipeline on this node: accepted = delivered + filtered + dead + waiting.",
    labels: ["pipeline", "state"],
    read: () =>
      getPipelines().flatMap(({ pipelineId, ledger }) =>
        Object.entries(ledger).map(([state, count]): Sample => {
          return [{ pipeline: pipelineId, state }, count];
        })
      ),
  });
  families.counter({
    name: "conveyor_moved_repeats_total",
    help: "Records that a sink may have written when their partition moved, and gets again.",
    labels: ["pipeline"],
    read: () =>
      getPipelines().map((
        { pipelineId, repeatedCount },
      ) => [{ pipeline: pipelineId }, repeatedCount]),
  });
}

/** A deleted pipeline keeps these series while it has dead letters. */
function addDeadLetters(
  families: MetricFamilies,
  getPipelines: () => readonly PipelineStats[],
): void {
  families.gauge({
    name: "conveyor_dead_records",
    help: "Dead letters stored on this node, waiting for an operator.",
    labels: STAGE_LABELS,
    read: () =>
      getPipelines().flatMap(({ pipelineId: pipeline, stages }) =>
        stages.map(({ stageId: stage, dead }): Sample => [{ pipeline, stage }, dead])
      ),
  });
  families.gauge({
    name: "conveyor_records_on_one_disk",
    help: "Pushed records and dead letters on this node of a cluster that no second node has.",
    labels: ["pipeline"],
    read: () =>
      getPipelines().map(({ pipelineId, onOneDisk }) => [{ pipeline: pipelineId }, onOneDisk]),
  });
}

/** The same on all nodes. */
function addMissing(
  families: MetricFamilies,
  getMissing: () => readonly (readonly [string, MissingRecords])[],
): void {
  families.gauge({
    name: "conveyor_absent_record_nodes",
    help: "Absent nodes that may have records of a pipeline. Its partitions there wait for them.",
    labels: ["pipeline"],
    read: () => getMissing().map(([pipeline, { heldBy }]) => [{ pipeline }, heldBy.size]),
  });
  families.gauge({
    name: "conveyor_lost_partitions",
    help: "Source partitions of a pipeline with records that only a removed node had.",
    labels: ["pipeline"],
    read: () =>
      getMissing().map(([pipeline, { lostPartitions }]) => [{ pipeline }, lostPartitions]),
  });
}

function addStages(families: MetricFamilies, getPipelines: () => readonly PipelineStats[]): void {
  const perStage = (getValue: (stage: StageStats, pipeline: PipelineStats) => number) => () =>
    getPipelines().flatMap((pipeline) =>
      pipeline.stages.map((stage): Sample => {
        const labels = { pipeline: pipeline.pipelineId, stage: stage.stageId };
        return [labels, getValue(stage, pipeline)];
      })
    );
  families.gauge({
    name: "conveyor_buffer_bytes",
    help:
      "Payload bytes of the records buffered for a stage. A record buffered for several stages " +
      "is stored once but counted for each of them.",
    labels: STAGE_LABELS,
    read: perStage(({ bytes }) => bytes),
  });
  families.gauge({
    name: "conveyor_buffer_utilization_ratio",
    help: "Utilization of a stage's queue, from 0 to 1.",
    labels: STAGE_LABELS,
    read: perStage(({ buffered }, { capacity }) => buffered / capacity),
  });
  families.gauge({
    name: "conveyor_stage_blocked",
    help: "1 while no record reaches a stage, because it is paused or its service is unavailable.",
    labels: STAGE_LABELS,
    read: perStage(({ blockedBy }) => blockedBy === undefined ? 0 : 1),
  });
  families.gauge({
    name: "conveyor_stage_warnings",
    help: "Warnings that the built-in step of a stage reports while it runs.",
    labels: STAGE_LABELS,
    read: perStage(({ warnings }) => warnings.length),
  });
  const ofStages = (read: (stage: StageStats) => readonly Sample[]) => () =>
    getPipelines().flatMap(({ pipelineId: pipeline, stages }) =>
      stages.flatMap((stage) =>
        read(stage).map(([labels, value]): Sample => {
          return [{ pipeline, stage: stage.stageId, ...labels }, value];
        })
      )
    );
  for (const figure of FIGURE_NAMES) {
    const { metric, description }: StageFigure = STAGE_FIGURES[figure];
    if (metric === undefined) continue;
    const { name, unit = 1 } = metric;
    families[name.endsWith("_total") ? "counter" : "gauge"]({
      name,
      help: `${description}.`,
      labels: STAGE_LABELS,
      read: ofStages(({ [figure]: value }) => single(value && value / unit)),
    });
  }
  families.gauge({
    name: "conveyor_source_lag_records",
    help:
      "Offsets between the committed one and the end of a Kafka partition that this node reads.",
    labels: [...STAGE_LABELS, "input"],
    read: ofStages(({ lags = [] }) => lags.map(({ name, records }) => [{ input: name }, records])),
  });
  families.gauge({
    name: "conveyor_source_log_lag_bytes",
    help: "Bytes of a database's log after the committed offset of a source of changes.",
    labels: STAGE_LABELS,
    read: ofStages(({ logLag }) => single(logLag?.bytes)),
  });
  families.gauge({
    name: "conveyor_source_log_lag_seconds",
    help: "Age of the oldest change in a database's log that is not delivered.",
    labels: STAGE_LABELS,
    read: ofStages(({ logLag }) => single(logLag && logLag.ms / 1_000)),
  });
  families.gauge({
    name: "conveyor_stage_last_error_timestamp_seconds",
    help: "When a call or a record last failed in a stage; 0 if none has since the start.",
    labels: STAGE_LABELS,
    read: perStage(({ lastErrorAt = 0 }) => lastErrorAt / 1_000),
  });
  families.counter({
    name: "conveyor_stage_retries_total",
    help: "Failed deliveries to a stage that are retried.",
    labels: STAGE_LABELS,
    read: perStage(({ errors, deadLettered }) => errors - deadLettered),
  });
  families.counter({
    name: "conveyor_stage_dead_letters_total",
    help: "Records that failed for good and were sent to the dead-letter service or stored.",
    labels: STAGE_LABELS,
    read: perStage(({ deadLettered }) => deadLettered),
  });
}
