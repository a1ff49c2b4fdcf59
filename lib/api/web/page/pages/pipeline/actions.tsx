import type { JSX } from "preact";
import type { Pipeline } from "../../../../http/api/contract.ts";
import { Command } from "../../components/basics.tsx";
import { type Action, ask, perform } from "../../state/actions.ts";
import { addressOf, go } from "../../state/address.ts";
import { disable, enable, pause, remove, resume } from "../../state/pipeline_actions.ts";
import { canChange } from "../../state/session.ts";

export function PipelineActions({ pipeline }: { readonly pipeline: Pipeline }): JSX.Element | null {
  const { id, state, backlog, stages } = pipeline;
  if (!canChange.value) return null;
  const isOff = state === "off";
  const isPaused = stages.some((stage) => stage.state === "paused");
  const main = isOff ? enable(id) : isPaused ? resume(id) : pause(id);
  return (
    <div class="row push">
      <Command command={main.command()} class="desk" />
      {isOff || isPaused
        ? <Button label={isOff ? "Enable" : "Resume"} onClick={() => void perform(main)} />
        : <AskButton label="Pause" action={main} />}
      {isOff
        ? (
          <AskButton
            label="Delete…"
            class="risk desk"
            action={remove(id, backlog, () => go(addressOf(["pipelines"])))}
          />
        )
        : <AskButton label="Disable…" class="desk" action={disable(id)} />}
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
