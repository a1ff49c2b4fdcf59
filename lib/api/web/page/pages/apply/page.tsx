import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Badge, Notice } from "../../components/basics.tsx";
import type { Finding } from "../../editor/contract.ts";
import { plural } from "../../format.ts";
import { query } from "../../state/address.ts";
import { hasDrafts } from "../../state/drafts.ts";
import { canChange } from "../../state/session.ts";
import { FIRST_MANIFEST } from "../pipelines/first.tsx";
import { ChangesPanel } from "./changes.tsx";
import { Conflict } from "./conflict.tsx";
import { FIRST_JOB } from "./first_job.ts";
import { ManifestEditor } from "./manifest_editor.tsx";
import { ManualLinks } from "./manual_links.tsx";
import { TrialPanel } from "./trial.tsx";
import { useApply } from "./use_apply.ts";
import { type Edit, useManifest } from "./use_manifest.ts";
import { useValidation } from "./use_validation.ts";

export function ApplyPage(): JSX.Element {
  const job = query.value.get("job");
  const id = job ?? query.value.get("pipeline") ?? "";
  const isJob = job !== null || query.value.get("new") === "job";
  return (
    <>
      <div class="row">
        <h1>Apply a manifest</h1>
        <span class="muted">Nothing changes until you apply.</span>
      </div>
      <Manifest key={`${isJob} ${id}`} id={id} isJob={isJob} />
    </>
  );
}

function Manifest({ id, isJob }: { readonly id: string; readonly isJob: boolean }): JSX.Element {
  const { edit, error, ...actions } = useManifest(id, isJob, isJob ? FIRST_JOB : FIRST_MANIFEST);
  return (
    <>
      {error !== "" && <Notice state="blocked" title={`${id} can't be edited`}>{error}</Notice>}
      {edit !== undefined && <Panels id={id} edit={edit} {...actions} />}
    </>
  );
}

type Props = {
  /** The pipeline or job that was opened; empty for a new one. */
  readonly id: string;
  readonly edit: Edit;
  readonly setEdit: (edit: Edit) => void;
  readonly dropDraft: () => void;
};

function Panels({ id, edit, setEdit, dropDraft }: Props): JSX.Element {
  const { base, text } = edit;
  const setText = (value: string): void => setEdit({ base, text: value });
  const [attempts, setAttempts] = useState(0);
  const [fields, setFields] = useState<readonly string[]>([]);
  const validateAgain = (): void => setAttempts((count) => count + 1);
  const validation = useValidation(text, attempts);
  const changes = validation?.pipelines ?? [];
  const conflict = changes.find(({ pipeline_id, action, tag }) =>
    pipeline_id === id && action !== "failed" && tag !== base.tag
  );
  const isReady = canChange.value && validation?.manifest === text && validation.problem === "" &&
    validation.errors.length === 0 && conflict === undefined;
  const { apply, command, failure, clearFailure } = useApply({
    id,
    edit,
    changes,
    isReady,
    onApplied: dropDraft,
    onFailed: validateAgain,
  });
  const resolve = (resolved: Edit): void => {
    setEdit(resolved);
    clearFailure();
    validateAgain();
  };
  const { errors = [], warnings = [] } = validation ?? {};
  const hasOnlyJobs = changes.length > 0 && changes.every(({ is_job }) => is_job);
  const findings: Finding[] = [
    ...errors,
    ...warnings.map((it) => ({ ...it, isWarning: true })),
  ];
  return (
    <>
      {failure !== undefined && (
        <Notice state="blocked" title={failure.title}>
          <p class="lines">{failure.message}</p>
        </Notice>
      )}
      {conflict && (
        <Conflict
          key={conflict.tag}
          change={conflict}
          edit={edit}
          onResolve={resolve}
        />
      )}
      <div class="split apply" style={{ "--cols": "6fr 5fr" }}>
        <section class="panel" aria-labelledby="manifest">
          <header>
            <h2 id="manifest">Manifest</h2>
            <span role="status">
              {errors.length > 0 && <Badge state="blocked">{plural(errors.length, "error")}</Badge>}
              {warnings.length > 0 && (
                <Badge state="paused">{plural(warnings.length, "warning")}</Badge>
              )}
            </span>
            <OpenFile isEdited={hasDrafts.value} onOpen={setText} />
          </header>
          <div class="body">
            <ManifestEditor
              text={text}
              findings={validation?.manifest === text ? findings : undefined}
              fields={fields}
              onInput={setText}
              onSubmit={apply}
            />
            <ManualLinks />
          </div>
          {findings.length > 0 && (
            <footer id="errors">
              <ul>
                {findings.map(({ line, path, message, isWarning }) => (
                  <li key={`${line} ${path} ${message}`}>
                    Line {line}: {isWarning && "warning: "}
                    {path && `${path}: `}
                    {message}
                  </li>
                ))}
              </ul>
            </footer>
          )}
        </section>
        <ChangesPanel
          id={id}
          edit={edit}
          command={command}
          validation={validation}
          isReady={isReady}
          onApply={apply}
        />
      </div>
      {canChange.value && !hasOnlyJobs && (
        <TrialPanel
          onFields={setFields}
          validation={validation?.problem === "" && errors.length === 0 ? validation : undefined}
        />
      )}
    </>
  );
}

type OpenFileProps = { readonly isEdited: boolean; readonly onOpen: (text: string) => void };

function OpenFile({ isEdited, onOpen }: OpenFileProps): JSX.Element {
  return (
    <label class="btn push file">
      Open file
      <input
        type="file"
        accept=".yaml,.yml,.json"
        onChange={async ({ currentTarget }) => {
          const [file] = currentTarget.files ?? [];
          const question = `Replace the text that you have typed with ${file?.name}?`;
          if (file !== undefined && (!isEdited || confirm(question))) onOpen(await file.text());
          currentTarget.value = "";
        }}
      />
    </label>
  );
}
