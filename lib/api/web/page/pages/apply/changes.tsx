import type { JSX } from "preact";
import type { PipelineChange } from "../../../../http/api/contract.ts";
import { Badge, Command, Notice } from "../../components/basics.tsx";
import { Diff } from "../../components/code.tsx";
import { plural } from "../../format.ts";
import { canChange } from "../../state/session.ts";
import { findReplaced } from "./use_apply.ts";
import type { Edit } from "./use_manifest.ts";
import type { Validation } from "./use_validation.ts";

type Props = {
  /** The pipeline or job that was opened; empty for a new one. */
  readonly id: string;
  readonly edit: Edit;
  readonly command: string;
  readonly validation: Validation | undefined;
  readonly isReady: boolean;
  readonly onApply: () => void;
};

/** What applying the text would change. */
export function ChangesPanel(props: Props): JSX.Element {
  const { id, edit: { base, text }, command, validation, isReady, onApply } = props;
  const pipelines = validation?.pipelines ?? [];
  const errors = validation?.errors.length ?? 0;
  const isChanged = pipelines.some(({ action }) => action !== "unchanged");
  const [only] = pipelines;
  const replaced = findReplaced(pipelines, id);
  const isRenamed = base.manifest !== "" && only !== undefined &&
    pipelines.every(({ pipeline_id }) => pipeline_id !== id);
  const hasDiff = base.manifest !== "" && base.manifest !== text && !isRenamed;
  return (
    <section class="panel" aria-labelledby="changes">
      <header>
        <h2 id="changes">
          {pipelines.length === 1 ? `Changes to ${only?.pipeline_id}` : "Changes"}
        </h2>
        {pipelines.length === 1 && only !== undefined && only.version > 0 && (
          <span class="muted">
            against version {only.pipeline_id === id ? parseInt(base.tag) : only.version}
          </span>
        )}
      </header>
      <div class="body">
        {validation !== undefined && validation.problem !== "" && (
          <Notice state="blocked" title="It can't be validated">{validation.problem}</Notice>
        )}
        {hasDiff && <Diff before={base.manifest} after={text} />}
        {isRenamed && (
          <p>
            <b>{id}</b> stays as it is: another name does not rename it.
          </p>
        )}
        {pipelines.map((change) => (
          <Change key={change.pipeline_id} change={change} isReplaced={replaced.includes(change)} />
        ))}
      </div>
      <footer>
        <Command command={command} />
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
            : pipelines.length !== 1
            ? "Apply"
            : replaced.length > 0
            ? `Replace ${only?.pipeline_id}…`
            : `Apply ${only?.pipeline_id}`}
        </button>
      </footer>
    </section>
  );
}

const TEXTS: Readonly<Record<PipelineChange["action"], string>> = {
  created: "is new. It starts when you apply.",
  updated: "changes when you apply.",
  unchanged: "doesn't change.",
  failed: "can't be applied:",
  skipped: "is not applied.",
};

type ChangeProps = { readonly change: PipelineChange; readonly isReplaced: boolean };

function Change({ change, isReplaced }: ChangeProps): JSX.Element {
  const { pipeline_id: id, action, edits, effects, error } = change;
  const text = isReplaced
    ? "exists already. Your text replaces it:"
    : change.is_job && action === "created"
    ? "is a new job. It does not run when you apply."
    : TEXTS[action];
  return (
    <div>
      <p>
        {isReplaced && <Badge state="paused">Warning</Badge>} <b>{id}</b> {text} {error}
        {action === "failed" && <Badge state="blocked">Failed</Badge>}
      </p>
      {isReplaced && (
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
