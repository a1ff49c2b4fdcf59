import type { JSX } from "preact";
import { useEffect } from "preact/hooks";
import type { PipelineSummary } from "../../../../http/api/contract.ts";
import { useLive } from "../../api/live.ts";
import { Badge, Notice, Stat, Time } from "../../components/basics.tsx";
import { Filter } from "../../components/filter.tsx";
import { Bones, type Column, List } from "../../components/list.tsx";
import { ClusterProblems } from "../../components/problems.tsx";
import { Spark } from "../../components/spark.tsx";
import {
  formatCount,
  formatDuration,
  formatRate,
  formatReason,
  formatUnreachable,
} from "../../format.ts";
import { addressOf, query } from "../../state/address.ts";
import { now } from "../../state/clock.ts";
import { useDeadLetterCount } from "../../state/dead_letter_count.ts";
import { ratesOf, recordRates } from "../../state/rates.ts";
import { canChange } from "../../state/session.ts";
import { FirstPipeline } from "./first.tsx";
import { byUrgency, matches, stateText } from "./order.ts";

const COLUMNS: readonly Column<PipelineSummary>[] = [
  {
    title: "Name",
    cell: ({ id }) => <a class="open" href={addressOf(["pipelines", id])}>{id}</a>,
  },
  {
    title: "State",
    cell: (pipeline) => <Badge state={pipeline.state}>{stateText(pipeline)}</Badge>,
  },
  {
    title: "Rate",
    isNumber: true,
    cell: ({ id, accepted_per_second: rate }) => (
      <>
        <Spark values={ratesOf(id)} />
        {rate === null ? "" : formatRate(rate)}
      </>
    ),
  },
  {
    title: "Backlog",
    label: "Backlog",
    isNumber: true,
    isNil: ({ backlog }) => backlog === 0,
    cell: ({ backlog }) => formatCount(backlog),
  },
  {
    title: "Lag",
    label: "Lag",
    isNumber: true,
    isNil: ({ lag_ms: lag }) => lag === 0,
    cell: ({ lag_ms: lag }) => lag > 0 && formatDuration(lag),
  },
  {
    title: "Last record",
    label: "Last record",
    isNumber: true,
    isNil: ({ last_record_at: at }) => at === null,
    cell: ({ last_record_at: at }) => at !== null && <Time at={at} />,
  },
  {
    title: "Dead letters",
    label: "Dead letters",
    isNumber: true,
    isNil: ({ dead_letters: count }) => count === 0,
    cell: ({ dead_letters: count }) => formatCount(count),
  },
  { title: "Last error", isWide: true, cell: (pipeline) => <Errors pipeline={pipeline} /> },
];

/** Why each blocked stage is blocked, and the last error of any other. */
function Errors(
  { pipeline: { problems, last_error: error } }: { readonly pipeline: PipelineSummary },
): JSX.Element {
  const blocks = problems.filter(({ code }) => code === "stage_blocked");
  const reasons = new Set(blocks.map(({ stage, text }) => `${stage}: ${formatReason(text)}`));
  return (
    <>
      {Array.from(reasons, (reason) => <div key={reason} class="clamp">{reason}</div>)}
      {error !== null && !blocks.some(({ stage }) => stage === error.stage_id) && (
        <div class={error.is_past ? "clamp muted" : "clamp"}>
          {error.is_past && "Past: "}
          {error.stage_id}: {formatReason(error.message)}{" "}
          <span class="muted">
            <Time at={error.at} />
          </span>
        </div>
      )}
    </>
  );
}

export function PipelinesPage(): JSX.Element {
  const { data, error } = useLive("GET /api/pipelines", {});
  const { pipelines, unreachable_nodes: unreachable = [] } = data ?? {};
  useEffect(() => {
    if (pipelines !== undefined) recordRates(pipelines, now.peek());
  }, [pipelines]);
  if (pipelines?.length === 0) return <FirstPipeline />;
  return (
    <>
      <div class="row">
        <h1>Pipelines</h1>
        {canChange.value && <a class="btn main push" href={addressOf(["apply"])}>New pipeline</a>}
      </div>
      {pipelines === undefined && error !== undefined && (
        <Notice state="blocked" title="Pipelines can't be listed">{error}</Notice>
      )}
      <ClusterProblems />
      {unreachable.length > 0 && (
        <p class="why" data-state="held">
          {formatUnreachable(unreachable)}: records and dead letters there can be missing from these
          figures.
        </p>
      )}
      <section class="panel" aria-labelledby="all">
        <header>
          <h2 id="all" class="hidden">All pipelines</h2>
          {pipelines !== undefined && <Totals pipelines={pipelines} />}
          <Filter by="name, state, label" />
        </header>
        {pipelines === undefined ? <Bones count={6} /> : <Rows pipelines={pipelines} />}
      </section>
    </>
  );
}

type Props = { readonly pipelines: readonly PipelineSummary[] };

function Totals({ pipelines }: Props): JSX.Element {
  const sum = (value: (pipeline: PipelineSummary) => number | null) =>
    pipelines.reduce((total, pipeline) => total + (value(pipeline) ?? 0), 0);
  // Only the pipelines count the copies of an absent node.
  const deadLetters = Math.max(useDeadLetterCount(), sum((one) => one.dead_letters));
  return (
    <dl class="stats">
      <Stat name="Accepted" unit="/s">
        {formatRate(sum((one) => one.accepted_per_second)).replace("/s", " ")}
      </Stat>
      <Stat name="Backlog">{formatCount(sum((one) => one.backlog))}</Stat>
      <Stat name="Dead letters">{formatCount(deadLetters)}</Stat>
      <Stat name="Losses">
        {formatCount(sum((one) => one.problems.filter(({ effect }) => effect === "loss").length))}
      </Stat>
    </dl>
  );
}

function Rows({ pipelines }: Props): JSX.Element {
  const filter = query.value.get("filter")?.trim() ?? "";
  const rows = pipelines.filter((one) => matches(one, filter)).sort(byUrgency);
  if (rows.length === 0) return <p class="body">No pipeline matches “{filter}”.</p>;
  return <List labelledBy="all" columns={COLUMNS} rows={rows} keyOf={({ id }) => id} />;
}
