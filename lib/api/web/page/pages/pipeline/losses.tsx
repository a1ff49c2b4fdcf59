import type { JSX } from "preact";
import type { Pipeline } from "../../../../http/api/contract.ts";
import { Notice, Time } from "../../components/basics.tsx";
import { ProblemNotices } from "../../components/problems.tsx";
import { plural } from "../../format.ts";
import { dismiss } from "../../state/pipeline_actions.ts";
import { canChange } from "../../state/session.ts";
import { AskButton } from "./actions.tsx";

type Props = { readonly pipeline: Pipeline };

/** What is missing for good. It shows beside any other problem, since one button dismisses all of it. */
export function Losses({ pipeline }: Props): JSX.Element {
  return (
    <>
      <LostRecords pipeline={pipeline} />
      <VanishedInput pipeline={pipeline} />
      <StepLosses pipeline={pipeline} />
    </>
  );
}

function LostRecords({ pipeline }: Props): JSX.Element | null {
  const { lost, stages } = pipeline;
  if (lost.length === 0) return null;
  const names = lost.map(({ source_id, partition }) => `${source_id}/${partition}`).join(", ");
  const isBuiltIn = stages.some(({ type, builtin }) => type === "source" && builtin !== "");
  return (
    <Notice state="blocked" title="Records may have been lost with a removed node">
      Partitions:{" "}
      {names}. A source that resumes at its committed offset sends them again. Other senders, such
      as webhooks, have to repeat them.{" "}
      {isBuiltIn
        ? <DismissButton pipeline={pipeline} />
        : "Resetting the offset clears this notice."}
    </Notice>
  );
}

function VanishedInput({ pipeline }: Props): JSX.Element | null {
  if (pipeline.vanished_input === null) return null;
  const { notices, omitted } = pipeline.vanished_input;
  return (
    <Notice state="lost" title="Input has vanished before it was read">
      {notices.map(({ stage_id, message, at }, i) => (
        <div key={i}>
          <Time at={at} /> {stage_id}: {message}
        </div>
      ))}
      {omitted > 0 && <div>And {plural(omitted, "earlier notice")}.</div>}
      <DismissButton pipeline={pipeline} />
    </Notice>
  );
}

function StepLosses({ pipeline }: Props): JSX.Element | null {
  const losses = pipeline.problems.filter(({ code, effect }) =>
    effect === "loss" && code !== "records_lost" && code !== "input_vanished"
  );
  if (losses.length === 0) return null;
  return (
    <>
      <ProblemNotices problems={losses} />
      {pipeline.vanished_input === null && <DismissButton pipeline={pipeline} />}
    </>
  );
}

function DismissButton({ pipeline }: Props): JSX.Element | null {
  if (!canChange.value) return null;
  return (
    <div class="row">
      <AskButton label="Dismiss…" action={dismiss(pipeline)} />
    </div>
  );
}
