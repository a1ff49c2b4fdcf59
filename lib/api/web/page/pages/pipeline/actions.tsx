import type { JSX } from "preact";
import type { Pipeline } from "../../../../http/api/contract.ts";
import { type Action, ask, perform } from "../../state/actions.ts";
import { addressOf, go } from "../../state/address.ts";
import { disable, enable, isPaused, pause, remove, resume } from "../../state/pipeline_actions.ts";
import { canChange } from "../../state/session.ts";

export function PipelineActions({ pipeline }: { readonly pipeline: Pipeline }): JSX.Element | null {
  const { id, state } = pipeline;
  if (!canChange.value) return null;
  return (
    <div class="row push">
      {isPaused(pipeline)
        ? <Button label="Resume" onClick={() => void perform(resume(pipeline))} />
        : <AskButton label="Pause" action={pause(pipeline)} />}
      {state === "off"
        ? (
          <>
            <Button label="Enable" onClick={() => void perform(enable(pipeline))} />
            <AskButton
              label="Delete…"
              class="risk"
              action={remove(pipeline, () => go(addressOf(["pipelines"])))}
            />
          </>
        )
        : <AskButton label="Disable…" action={disable(pipeline)} />}
      <a class="btn" href={addressOf(["apply"], { pipeline: id })}>Edit</a>
    </div>
  );
}

type AskProps = { readonly label: string; readonly class?: string; readonly action: Action };

export function AskButton({ label, class: name = "", action }: AskProps): JSX.Element {
  return <Button label={label} class={name} onClick={() => ask(action)} />;
}

type ButtonProps = {
  readonly label: string;
  readonly class?: string;
  readonly onClick: () => void;
};

export function Button({ label, class: name = "", onClick }: ButtonProps): JSX.Element {
  return <button type="button" class={`btn ${name}`} onClick={onClick}>{label}</button>;
}
