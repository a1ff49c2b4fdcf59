import type { JSX } from "preact";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import type { Edge, Pipeline, Stage } from "../../../../http/api/contract.ts";
import { whereInAddress } from "../../components/where.tsx";
import { formatRate } from "../../format.ts";
import { addressOf, query } from "../../state/address.ts";
import { now, stoppedAt } from "../../state/clock.ts";
import { type GraphLayout, layOut, type StagePosition } from "./layout.ts";
import { backlogText, describeStage, kindOf, problemOf } from "./stage_text.ts";

/** Width of a line in px: it shows which edges carry most. */
const MIN_LINE = 1.5;
const MAX_LINE = 3;

const SHORT = new Intl.NumberFormat("en-US", { notation: "compact" });

type Props = { readonly pipeline: Pipeline; readonly selected: string | undefined };

/** The stages from left to right; a list in the same order where that doesn't fit. */
export function StageGraph({ pipeline, selected }: Props): JSX.Element {
  const { stages, edges, id } = pipeline;
  const shape = JSON.stringify([stages.map((stage) => stage.id), edges.map((e) => [e.from, e.to])]);
  const layout = useMemo(() => layOut(stages.map((stage) => stage.id), edges), [shape]);
  const byId = new Map(stages.map((stage) => [stage.id, stage]));
  const scroller = useRef<HTMLDivElement>(null);
  const [isWide, setIsWide] = useState(false);
  useEffect(() => {
    const element = scroller.current;
    if (element === null) return;
    const observer = new ResizeObserver(() => setIsWide(element.scrollWidth > element.clientWidth));
    observer.observe(element);
    return () => observer.disconnect();
  }, [shape]);
  return (
    <div
      ref={scroller}
      class="graph-scroll"
      role="group"
      aria-label={`Stages of ${id}`}
      tabIndex={isWide ? 0 : undefined}
    >
      <div
        class={layout.isDense ? "graph dense" : "graph"}
        style={{
          "--h": `${layout.height}px`,
          "--w": `${layout.width}%`,
          "--columns": String(layout.columns),
        }}
      >
        <Edges layout={layout} edges={edges} stages={byId} />
        <ol class="stages">
          {[...layout.stages].map(([stageId, place]) => {
            const stage = byId.get(stageId);
            return stage && (
              <li key={stageId}>
                <StageLink
                  stage={stage}
                  place={place}
                  incoming={edges.filter((edge) => edge.to === stageId)}
                  isSelected={stageId === selected}
                  href={addressOf(["pipelines", id], {
                    stage: stageId,
                    where: whereInAddress(),
                    period: query.value.get("period") ?? undefined,
                  })}
                />
              </li>
            );
          })}
        </ol>
      </div>
      {isWide && <p class="graph-hint muted">← Scroll to see all {stages.length} stages →</p>}
    </div>
  );
}

type EdgesProps = {
  readonly layout: GraphLayout;
  readonly edges: readonly Edge[];
  readonly stages: ReadonlyMap<string, Stage>;
};

function Edges({ layout, edges, stages }: EdgesProps): JSX.Element {
  const max = Math.max(...edges.map((edge) => edge.records_per_second ?? 0), 1);
  const rateOf = (from: string, to: string) =>
    edges.find((edge) => edge.from === from && edge.to === to)?.records_per_second ?? null;
  return (
    <div aria-hidden="true">
      <svg class="edges" viewBox={`0 0 1000 ${layout.height}`} preserveAspectRatio="none">
        {layout.edges.map(({ from, to, line }) => (
          <path
            key={`${from}\n${to}`}
            d={line}
            stroke-width={MIN_LINE + (MAX_LINE - MIN_LINE) * (rateOf(from, to) ?? 0) / max}
            data-state={stages.get(to)?.state === "blocked" ? "blocked" : undefined}
          />
        ))}
      </svg>
      {layout.edges.map(({ from, to, x, y }) => {
        const rate = rateOf(from, to);
        return rate !== null && (
          <span key={`${from}\n${to}`} class="edge" style={{ "--x": `${x}%`, "--y": `${y}px` }}>
            {layout.isDense && rate >= 1_000 ? `${SHORT.format(rate)}/s` : formatRate(rate)}
          </span>
        );
      })}
    </div>
  );
}

type StageProps = {
  readonly stage: Stage;
  readonly place: StagePosition;
  readonly incoming: readonly Edge[];
  readonly isSelected: boolean;
  readonly href: string;
};

function StageLink({ stage, place, incoming, isSelected, href }: StageProps): JSX.Element {
  const problem = problemOf(stage, now.value);
  const condition = incoming.find((edge) => edge.condition !== "")?.condition;
  return (
    <a
      class="stage"
      href={href}
      title={`${stage.id}: ${problem ?? describeStage(stage)}`}
      data-state={stage.state === "flowing" && stoppedAt.value !== undefined ? "off" : stage.state}
      aria-current={isSelected ? "true" : undefined}
      style={{ "--x": `${place.x}%`, "--y": `${place.y}px` }}
    >
      {incoming.map(({ from, condition, records_per_second: rate }) => (
        <small key={from} class="from muted">
          from {from}
          {condition !== "" && ` when ${condition}`}
          {rate !== null && `, ${formatRate(rate)}`}
        </small>
      ))}
      <span class="row">
        <b class="key">{stage.id}</b>
        {problem === undefined && <span class="hidden">{stage.state}</span>}
        <small class="muted push">{kindOf(stage)}</small>
      </span>
      {problem === undefined
        ? (
          <small class="cut">
            {describeStage(stage)}
            {condition !== undefined && <span class="when">· when {condition}</span>}
          </small>
        )
        : <small class="why">{problem}</small>}
      <small class="muted">{backlogText(stage)}</small>
    </a>
  );
}
