import type { JSX } from "preact";
import type { Pipeline, Problem } from "../../../../http/api/contract.ts";
import { Notice, Time } from "../../components/basics.tsx";
import { ProblemNotices } from "../../components/problems.tsx";
import { Reason } from "../../components/reason.tsx";
import { formatCount, plural } from "../../format.ts";
import { now } from "../../state/clock.ts";

type Props = {
  readonly pipeline: Pipeline;
  readonly finishedPerSecond: number | null;
};

/** Every reason why records of the pipeline wait or fail, since when, and what follows from it. */
export function PipelineNotices({ pipeline, finishedPerSecond }: Props): JSX.Element {
  const { problems, stages, backlog, unhosted_stages: unhosted } = pipeline;
  const blocks = Map.groupBy(
    problems.filter(({ code }) => code === "stage_blocked"),
    ({ stage }) => stage,
  );
  const paused = problems.filter(({ code }) => code === "pipeline_paused");
  const failing = stages.filter(({ id, last_error: error }) =>
    error?.is_past === false && !blocks.has(id) &&
    !problems.some(({ stage, text }) => stage === id && text.includes(error.message))
  );
  const withoutService = unhosted.filter((id) => !blocks.has(id));
  const isStalled = blocks.size + paused.length + withoutService.length > 0 ||
    failing.length > 0 && backlog > 0;
  return (
    <>
      {Array.from(blocks, ([stage, same]) => <Block key={stage} problems={same} />)}
      {failing.map(({ id, last_error: error }) =>
        error && (
          <Notice
            key={id}
            state="degraded"
            title={
              <>
                {id} last failed at <Time at={error.at} />
              </>
            }
          >
            <Reason text={error.message} />
          </Notice>
        )
      )}
      <Held pipeline={pipeline} />
      {paused.map(({ stage, since }) => (
        <Notice key={stage} state="paused" title={stage === null ? "Paused" : `Paused at ${stage}`}>
          {since !== null && (
            <>
              Since <Time at={since} />.{" "}
            </>
          )}Delivery continues with Resume.
        </Notice>
      ))}
      {withoutService.length > 0 && (
        <Notice state="blocked" title={`No healthy service for ${withoutService.join(", ")}`}>
          Records wait until one registers.
        </Notice>
      )}
      {isStalled && (
        <p>
          {plural(backlog, "record")} {backlog === 1 ? "waits" : "wait"} on disk.{" "}
          <QueueFull pipeline={pipeline} finishedPerSecond={finishedPerSecond} />
        </p>
      )}
    </>
  );
}

/** `problems` are the blocks of one stage, on all nodes. */
function Block({ problems }: { readonly problems: readonly Problem[] }): JSX.Element {
  const [since] = problems.flatMap(({ since }) => since ?? []).sort();
  const reasons = Map.groupBy(problems, ({ text }) => text);
  const title = (
    <>
      Blocked at {problems[0]?.stage}
      {since !== undefined && (
        <>
          {" "}since <Time at={since} />
        </>
      )}
    </>
  );
  return (
    <Notice state="blocked" title={title}>
      {Array.from(reasons, ([reason, same]) => (
        <div key={reason}>
          {reasons.size > 1 && `Node ${same.map(({ node }) => node).join(", ")}: `}
          <Reason text={reason} />
        </div>
      ))}
      The stage keeps trying.
    </Notice>
  );
}

function Held({ pipeline: { held, held_by: nodes } }: Pick<Props, "pipeline">): JSX.Element | null {
  if (nodes.length === 0) return null;
  if (held.length === 0) {
    return (
      <Notice state="held" title={`Held by node ${nodes.join(", ")}`}>
        The node doesn't respond. A pipeline that is pinned to it continues when it is back.
      </Notice>
    );
  }
  const holders = [...new Set(held.map((one) => one.node_id))].join(", ");
  return (
    <Notice state="held" title={`${plural(held.length, "partition")} held by node ${holders}`}>
      Records may be on its disk. Delivery continues in order from their copies, or when the node is
      back.
    </Notice>
  );
}

/** The page has a notice or a panel of its own for these codes, and for losses. */
const SHOWN_ELSEWHERE: readonly string[] = [
  "stage_blocked",
  "records_held",
];

function isRemaining({ code, effect }: Problem): boolean {
  return effect !== "loss" && !SHOWN_ELSEWHERE.includes(code);
}

/** The remaining problems, then what the built-in steps warn of. */
export function StageWarnings({ pipeline }: Pick<Props, "pipeline">): JSX.Element {
  const problems = pipeline.problems.filter(({ effect }) => effect !== "advice");
  const notices = new Set(problems.map(({ text }) => text));
  const stages = pipeline.stages
    .map((stage) => ({ ...stage, warnings: stage.warnings.filter((it) => !notices.has(it)) }))
    .filter(({ warnings }) => warnings.length > 0);
  return (
    <>
      <ProblemNotices problems={problems.filter(isRemaining)} />
      {stages.map(({ id, warnings, skipped }) => (
        <Notice
          key={id}
          state={skipped > 0 ? "dead" : "held"}
          title={skipped > 0
            ? `${id} has skipped ${plural(skipped, "record")}`
            : `Warning at ${id}`}
        >
          {warnings.map((warning) => <div key={warning}>{warning}</div>)}
        </Notice>
      ))}
    </>
  );
}

/** When the queue will be full, and what happens then. */
function QueueFull({ pipeline, finishedPerSecond }: Props): JSX.Element | null {
  const { max_backlog: max, backlog, accepted_per_second: accepted } = pipeline;
  if (max === null) return null;
  const effect = pipeline.when_full === "pause"
    ? "the sources pause"
    : "its oldest records become dead letters";
  if (backlog >= max) return <>The queue is full ({formatCount(max)}), so {effect}.</>;
  if (accepted === null || finishedPerSecond === null) return null;
  const growth = accepted - finishedPerSecond;
  if (growth <= 0) return null;
  const fullAt = now.value + (max - backlog) / growth * 1_000;
  if (fullAt - now.value > 7 * 86_400_000) return null;
  return (
    <>
      The queue is full at about <Time at={fullAt} />; then {effect}.
    </>
  );
}
