import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { COMMANDS } from "../../../../http/api/commands.ts";
import type { PipelineChange } from "../../../../http/api/contract.ts";
import { call } from "../../api/client.ts";
import { messageOf } from "../../api/errors.ts";
import { Badge, Notice } from "../../components/basics.tsx";
import type { Finding } from "../../editor/contract.ts";
import { plural } from "../../format.ts";
import { report } from "../../state/actions.ts";
import { addressOf, go, query } from "../../state/address.ts";
import { draftOf, setDraft } from "../../state/drafts.ts";
import { canChange } from "../../state/session.ts";
import { FIRST_MANIFEST } from "../pipelines/first.tsx";
import { ChangesPanel } from "./changes.tsx";
import { FIRST_JOB } from "./first_job.ts";
import { ManifestEditor } from "./manifest_editor.tsx";
import { ManualLinks } from "./manual_links.tsx";
import { TrialPanel } from "./trial.tsx";
import { type StoredManifest, useManifest } from "./use_manifest.ts";
import { useValidation, type Validation } from "./use_validation.ts";

export function ApplyPage(): JSX.Element {
  const job = query.value.get("job");
  const id = job ?? query.value.get("pipeline") ?? "";
  const isJob = job !== null || query.value.get("new") === "job";
  const { stored, error } = useManifest(id, isJob);
  const draft = isJob && id === "" ? "new job" : `manifest of ${id}`;
  return (
    <>
      <div class="row">
        <h1>Apply a manifest</h1>
        <span class="muted">Nothing changes until you apply.</span>
      </div>
      {error !== "" && <Notice state="blocked" title={`${id} can't be edited`}>{error}</Notice>}
      {stored !== undefined && (
        <Panels
          key={draft}
          draft={draft}
          stored={stored}
          example={isJob ? FIRST_JOB : FIRST_MANIFEST}
        />
      )}
    </>
  );
}

type Props = {
  /** The name of the draft. */
  readonly draft: string;
  readonly stored: StoredManifest;
  /** The text for a new pipeline or job. */
  readonly example: string;
};

function Panels({ draft, stored: { current, versions }, example }: Props): JSX.Element {
  const original = current || example.trimEnd();
  const text = draftOf(draft) ?? original;
  const setText = (value: string) => setDraft(draft, value === original ? undefined : value);
  const [attempts, setAttempts] = useState(0);
  const validation = useValidation(text, attempts);
  const [failure, setFailure] = useState("");
  const isReady = canChange.value && validation?.manifest === text && validation.problem === "" &&
    validation.errors.length === 0;
  const apply = async () => {
    if (!isReady) return;
    setFailure("");
    try {
      const applied = await applyManifest(validation, versions);
      setDraft(draft);
      const view = applied.every(({ is_job }) => is_job) ? "jobs" : "pipelines";
      const ids = applied.length === 1 ? applied.map(({ pipeline_id }) => pipeline_id) : [];
      go(addressOf([view, ...ids]));
    } catch (error) {
      setFailure(messageOf(error));
      setAttempts(attempts + 1);
    }
  };
  const { errors = [], warnings = [] } = validation ?? {};
  const changes = validation?.pipelines ?? [];
  const hasOnlyJobs = changes.length > 0 && changes.every(({ is_job }) => is_job);
  const findings: Finding[] = [
    ...errors,
    ...warnings.map((it) => ({ ...it, isWarning: true })),
  ];
  return (
    <>
      {failure !== "" && <Notice state="blocked" title="It was not applied">{failure}</Notice>}
      <div class="split" style={{ "--cols": "6fr 5fr" }}>
        <section class="panel" aria-labelledby="manifest">
          <header>
            <h2 id="manifest">Manifest</h2>
            <span role="status">
              {errors.length > 0 && <Badge state="blocked">{plural(errors.length, "error")}</Badge>}
              {warnings.length > 0 && (
                <Badge state="paused">{plural(warnings.length, "warning")}</Badge>
              )}
            </span>
            <OpenFile onOpen={setText} />
          </header>
          <div class="body">
            <ManifestEditor
              text={text}
              findings={validation?.manifest === text ? findings : undefined}
              onInput={setText}
              onSubmit={() => void apply()}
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
          current={current}
          text={text}
          validation={validation}
          isReady={isReady}
          onApply={() => void apply()}
        />
      </div>
      {canChange.value && !hasOnlyJobs && (
        <TrialPanel
          validation={validation?.problem === "" && errors.length === 0 ? validation : undefined}
        />
      )}
    </>
  );
}

/** Throws if any pipeline or job couldn't be applied. */
async function applyManifest(
  { manifest, pipelines }: Validation,
  editedVersions: StoredManifest["versions"],
): Promise<PipelineChange[]> {
  const validated = Object.fromEntries(pipelines.map((one) => [one.pipeline_id, one.version]));
  const versions = { ...validated, ...editedVersions };
  const result = await call("POST /api/manifests/apply", { manifest, versions });
  const problems = [
    ...result.errors.map(({ line, message }) => `line ${line}: ${message}`),
    ...result.pipelines.filter(({ error }) => error !== "")
      .map(({ pipeline_id: id, error }) => `${id}: ${error}`),
  ];
  if (problems.length > 0) throw new Error(problems.join("; "));
  const done = result.pipelines.map(({ pipeline_id: id, action }) => `${id} is ${action}`);
  report(done.join(", "), COMMANDS.applyManifest());
  return result.pipelines;
}

function OpenFile({ onOpen }: { readonly onOpen: (text: string) => void }): JSX.Element {
  return (
    <label class="btn push file">
      Open file
      <input
        type="file"
        accept=".yaml,.yml,.json"
        onChange={async ({ currentTarget }) => {
          const [file] = currentTarget.files ?? [];
          if (file !== undefined) onOpen(await file.text());
          currentTarget.value = "";
        }}
      />
    </label>
  );
}
