import type { JSX } from "preact";
import type { Pipeline, Problem } from "../../../../http/api/contract.ts";
import { Notice, Time } from "../../components/basics.tsx";
import { ProblemNotices } from "../../components/problems.tsx";
import { formatCount, formatReason, plural } from "../../format.ts";
import { now } from "../../state/clock.ts";

type Props = {
  readonly pipeline: Pipeline;
  readonly finishedPerSecond: number | null;
};

/** What is wrong with the pipeline, since when, and what follows from it. */
export function PipelineNotice({ pipeline, finishedPerSecond }: Props): JSX.Element | null {
  const { blocked, held, backlog, state, unhosted_stages: unhosted } = pipeline;
  const waiting = `${plural(backlog, "record")} ${backlog === 1 ? "waits" : "wait"} on disk.`;
  if (state === "blocked" && blocked !== null) {
    const since = blocked.since !== null && (
      <>
        {" "}since <Time at={blocked.since} />
      </>
    );
    return (
      <Notice state="blocked" title={<>Blocked at {blocked.stage_id}{since}</>}>
        {formatReason(blocked.reason)}. Delivery is retried until it succeeds. {waiting}{" "}
        <QueueFull pipeline={pipeline} finishedPerSecond={finishedPerSecond} />
      </Notice>
    );
  }
  if (state === "held" && held.length === 0) {
    return (
      <Notice state="held" title={`Held by node ${pipeline.held_by.join(", ")}`}>
        The node doesn't respond. A pipeline that is pinned to it continues when it is back.
      </Notice>
    );
  }
  if (state === "held") {
    const nodes = [...new Set(held.map((one) => one.node_id))].join(", ");
    return (
      <Notice state="held" title={`${plural(held.length, "partition")} held by node ${nodes}`}>
        Records may be on its disk. Delivery continues in order from their copies, or when the node
        is back.
      </Notice>
    );
  }
  if (state === "paused") {
    return (
      <Notice state="paused" title="Paused">
        {waiting} <QueueFull pipeline={pipeline} finishedPerSecond={finishedPerSecond} />
      </Notice>
    );
  }
  if (unhosted.length > 0) {
    return (
      <Notice state="blocked" title={`No healthy service for ${unhosted.join(", ")}`}>
        Records wait until one registers. {waiting}
      </Notice>
    );
  }
  return null;
}

/** The page has a notice or a panel of its own for these codes, and for losses. */
const SHOWN_ELSEWHERE: readonly string[] = [
  "stage_blocked",
  "records_held",
  "dead_letters",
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

/** When the sources will have to pause. */
function QueueFull({ pipeline, finishedPerSecond }: Props): JSX.Element | null {
  const { max_backlog: max, backlog, accepted_per_second: accepted } = pipeline;
  if (max === null || accepted === null || finishedPerSecond === null) return null;
  if (backlog >= max) return <>The queue is full ({formatCount(max)}): sources are paused.</>;
  const growth = accepted - finishedPerSecond;
  if (growth <= 0) return null;
  const fullAt = now.value + (max - backlog) / growth * 1_000;
  if (fullAt - now.value > 7 * 86_400_000) return null;
  return (
    <>
      The queue is full at about <Time at={fullAt} />; then the sources pause.
    </>
  );
}
