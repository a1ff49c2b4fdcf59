import type { JSX } from "preact";
import { COMMANDS } from "../../../../http/api/commands.ts";
import type { PipelineChange } from "../../../../http/api/contract.ts";
import { Badge, Command, Notice } from "../../components/basics.tsx";
import { Diff } from "../../components/code.tsx";
import { plural } from "../../format.ts";
import { canChange } from "../../state/session.ts";
import type { Validation } from "./use_validation.ts";

type Props = {
  /** The manifest that the pipeline has now; empty for a new one. */
  readonly current: string;
  readonly text: string;
  readonly validation: Validation | undefined;
  readonly isReady: boolean;
  readonly onApply: () => void;
};

/** What applying the text would change. */
export function ChangesPanel(props: Props): JSX.Element {
  const { current, text, validation, isReady, onApply } = props;
  const pipelines = validation?.pipelines ?? [];
  const errors = validation?.errors.length ?? 0;
  const isChanged = pipelines.some(({ action }) => action !== "unchanged");
  const [only] = pipelines;
  return (
    <section class="panel" aria-labelledby="changes">
      <header>
        <h2 id="changes">
          {pipelines.length === 1 ? `Changes to ${only?.pipeline_id}` : "Changes"}
        </h2>
        {pipelines.length === 1 && only !== undefined && only.version > 0 && (
          <span class="muted">against version {only.version}</span>
        )}
      </header>
      <div class="body">
        {validation !== undefined && validation.problem !== "" && (
          <Notice state="blocked" title="It can't be validated">{validation.problem}</Notice>
        )}
        {current !== "" && current !== text && <Diff before={current} after={text} />}
        {pipelines.map((change) => (
          <Change key={change.pipeline_id} change={change} hasDetails={current === ""} />
        ))}
      </div>
      <footer>
        <Command command={COMMANDS.applyManifest()} class="desk" />
        <button
          type="button"
          class="btn main push"
          disabled={!isReady || !isChanged}
          aria-keyshortcuts="Control+Enter"
          onClick={onApply}
        >
          {errors > 0
            ? `Correct ${plural(errors, "error")} to apply`
            : !canChange.value
            ? "Your role can't apply it"
            : isReady && !isChanged
            ? "Nothing to apply"
            : pipelines.length === 1
            ? `Apply ${only?.pipeline_id}`
            : "Apply"}
        </button>
      </footer>
    </section>
  );
}

const TEXTS: Readonly<Record<PipelineChange["action"], string>> = {
  created: "is new. It starts when you apply.",
  updated: "is updated.",
  unchanged: "doesn't change.",
  failed: "can't be applied:",
};

type ChangeProps = { readonly change: PipelineChange; readonly hasDetails: boolean };

function Change({ change, hasDetails }: ChangeProps): JSX.Element {
  const { pipeline_id: id, action, edits, effects, error } = change;
  const isNewJob = change.is_job && action === "created";
  return (
    <div>
      <p>
        <b>{id}</b> {isNewJob ? "is a new job. It does not run when you apply." : TEXTS[action]}
        {" "}
        {error}
        {action === "failed" && <Badge state="blocked">Failed</Badge>}
      </p>
      {action === "updated" && hasDetails && (
        <ul class="muted">{edits.map((line) => <li key={line} class="clamp">{line}</li>)}</ul>
      )}
      {effects.map(({ severity, message }) => (
        <p key={message}>
          {severity === "warning" && <Badge state="paused">Warning</Badge>} {message}
        </p>
      ))}
    </div>
  );
}
