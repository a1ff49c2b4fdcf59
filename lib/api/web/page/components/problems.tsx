import type { JSX } from "preact";
import type { PipelineState, Problem } from "../../../http/api/contract.ts";
import { useLive } from "../api/live.ts";
import { formatCode, plural } from "../format.ts";
import { addressOf } from "../state/address.ts";
import { Notice, Time } from "./basics.tsx";
import { Reason } from "./reason.tsx";

const STATES: Readonly<Record<Problem["effect"], PipelineState>> = {
  loss: "lost",
  repeat: "degraded",
  changed: "degraded",
  stalled: "blocked",
  advice: "off",
};

/** Further problems of one code are folded. */
const OPEN_COUNT = 3;

type Props = { readonly problems: readonly Problem[] };

/** The list of the cluster. */
export function ClusterProblems(): JSX.Element | null {
  const { problems = [] } = useLive("GET /api/problems", {}).data ?? {};
  if (problems.length === 0) return null;
  const advice = problems.filter(({ effect }) => effect === "advice");
  return (
    <section class="problems" aria-label="Problems">
      <ProblemNotices problems={problems.filter(({ effect }) => effect !== "advice")} />
      {advice.length > 0 && (
        <details>
          <summary>Advice ({advice.length})</summary>
          <ProblemNotices problems={advice} />
        </details>
      )}
    </section>
  );
}

/** Groups the problems by code, so that an outage of many pipelines is one notice. */
export function ProblemNotices({ problems }: Props): JSX.Element {
  const codes = [...new Set(problems.map(({ code }) => code))];
  return (
    <>
      {codes.map((code) => (
        <Group
          key={code}
          problems={problems.filter((it) => it.code === code)}
        />
      ))}
    </>
  );
}

function Group({ problems }: Props): JSX.Element {
  const first = problems[0] as Problem;
  const { code, effect } = first;
  const remedies = new Set(problems.map(({ remedy }) => remedy));
  const lines = problems.map((problem, i) => (
    <div key={i}>
      <Line problem={problem} />
      {remedies.size > 1 && <Remedy problem={problem} />}
    </div>
  ));
  const folded = lines.splice(OPEN_COUNT);
  return (
    <Notice state={STATES[effect]} title={`${formatCode(code)} (${effect})`}>
      {lines}
      {folded.length > 0 && (
        <details>
          <summary>{plural(folded.length, "more problem")}</summary>
          {folded}
        </details>
      )}
      {remedies.size === 1 && <Remedy problem={first} />}
    </Notice>
  );
}

function Remedy({ problem }: { readonly problem: Problem }): JSX.Element {
  return <div>Remedy: {problem.remedy}.</div>;
}

function Line({ problem }: { readonly problem: Problem }): JSX.Element {
  const { pipeline, stage, node, since, text } = problem;
  const view = problem.is_of_job ? "jobs" : "pipelines";
  return (
    <div>
      {pipeline !== null && <a href={addressOf([view, pipeline])}>{pipeline}</a>}
      {stage !== null && ` at ${stage}`}
      {node !== null && (pipeline === null ? `Node ${node}` : ` on node ${node}`)}
      {since !== null && (
        <>
          {" "}since <Time at={since} />
        </>
      )}: <Reason text={text} />
    </div>
  );
}
