import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import type { Pipeline } from "../../../../http/api/contract.ts";
import { useLive } from "../../api/live.ts";
import { Badge, Notice, Time } from "../../components/basics.tsx";
import { Bones } from "../../components/list.tsx";
import { addressOf, path, query } from "../../state/address.ts";
import { now, stoppedAt } from "../../state/clock.ts";
import { stateText } from "../pipelines/order.ts";
import { PipelineActions } from "./actions.tsx";
import { StageGraph } from "./graph.tsx";
import { HistoryPanel } from "./history.tsx";
import { liveRatesOf } from "./live_rates.ts";
import { LagPanel } from "./lag.tsx";
import { LedgerPanel } from "./ledger.tsx";
import { Losses } from "./losses.tsx";
import { MirrorPanel } from "./mirror.tsx";
import { PipelineNotices, StageWarnings } from "./notice.tsx";
import { TapPanel } from "./tap.tsx";
import { WaitingPanel } from "./waiting.tsx";
import { WebhookUrls } from "./webhooks.tsx";

export function PipelinePage(): JSX.Element {
  const id = path.value[1] ?? "";
  const { data: pipeline, error } = useLive("GET /api/pipelines/{id}", { id });
  return (
    <>
      <div class="row">
        <h1>
          <a href={addressOf(["pipelines"])}>Pipelines /</a> {id}
        </h1>
        {pipeline !== undefined && (
          <>
            <Badge state={pipeline.state}>{stateText(pipeline)}</Badge>
            <span class="muted">
              version {pipeline.version}, applied <Time at={pipeline.updated_at} />
              {describeNodes(pipeline)}
            </span>
            <PipelineActions pipeline={pipeline} />
          </>
        )}
      </div>
      {pipeline !== undefined
        ? <Panels key={id} pipeline={pipeline} />
        : error !== undefined
        ? <Notice state="blocked" title={`${id} can't be shown`}>{error}</Notice>
        : (
          <section class="panel">
            <Bones count={4} />
          </section>
        )}
    </>
  );
}

function describeNodes({ node_ids: ids = [] }: Pipeline): string {
  return ids.length === 0 ? "" : `, on ${ids.length === 1 ? "node" : "nodes"} ${ids.join(", ")}`;
}

function Panels({ pipeline }: { readonly pipeline: Pipeline }): JSX.Element {
  const { id, stages, description } = pipeline;
  const live = liveRatesOf(id);
  const [version, setVersion] = useState(0);
  // Every second, also without a new response: then nothing has changed.
  useEffect(() => {
    if (stoppedAt.value !== undefined) return;
    live.add(pipeline, now.value);
    setVersion(now.value);
  }, [now.value]);
  const selected = query.value.get("stage") ?? undefined;
  const tapped = stages.find((stage) => stage.id === selected) ??
    stages.find(({ type }) => type !== "source") ?? stages[0];
  return (
    <>
      <PipelineNotices pipeline={pipeline} finishedPerSecond={live.finishedPerSecond} />
      <Losses pipeline={pipeline} />
      <StageWarnings pipeline={pipeline} />
      <section class="panel" aria-labelledby="stages">
        <header>
          <h2 id="stages">Stages</h2>
          <span class="muted">{description || "Records per second on the edges"}</span>
        </header>
        <div class="body">
          <StageGraph pipeline={pipeline} selected={tapped?.id} />
          <WebhookUrls pipeline={pipeline} />
        </div>
      </section>
      <LedgerPanel pipeline={pipeline} />
      <WaitingPanel pipeline={pipeline} />
      <LagPanel pipeline={pipeline} />
      <MirrorPanel pipeline={pipeline} />
      <HistoryPanel pipeline={pipeline} live={live.series} liveVersion={version} />
      {tapped !== undefined && <TapPanel key={tapped.id} pipeline={pipeline} stage={tapped} />}
    </>
  );
}
