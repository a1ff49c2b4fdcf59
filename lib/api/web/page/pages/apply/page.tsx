import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { COMMANDS } from "../../../../http/api/commands.ts";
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
import { ManifestEditor } from "./manifest_editor.tsx";
import { ManualLinks } from "./manual_links.tsx";
import { TrialPanel } from "./trial.tsx";
import { useValidation, type Validation } from "./use_validation.ts";

export function ApplyPage(): JSX.Element {
  const pipeline = query.value.get("pipeline") ?? "";
  const { current, error } = useManifest(pipeline);
  return (
    <>
      <div class="row">
        <h1>Apply a manifest</h1>
        <span class="muted">Nothing changes until you apply.</span>
      </div>
      {error !== "" && (
        <Notice state="blocked" title={`${pipeline} can't be edited`}>{error}</Notice>
      )}
      {current !== undefined && <Panels key={pipeline} pipeline={pipeline} current={current} />}
    </>
  );
}

/** The manifest of a pipeline; an example without one. */
function useManifest(pipeline: string) {
  const [state, setState] = useState<{ current?: string; error: string }>({ error: "" });
  useEffect(() => {
    if (pipeline === "") return setState({ current: "", error: "" });
    setState({ error: "" });
    call("GET /api/pipelines/{id}/manifest", { id: pipeline }).then(
      ({ manifest }) =>
        setState(
          manifest === null
            ? { error: "A manifest can't express it. Use the gRPC interface." }
            : { current: manifest.trimEnd(), error: "" },
        ),
      (error) => setState({ error: messageOf(error) }),
    );
  }, [pipeline]);
  return state;
}

type Props = { readonly pipeline: string; readonly current: string };

function Panels({ pipeline, current }: Props): JSX.Element {
  const draft = `manifest of ${pipeline}`;
  const original = current || FIRST_MANIFEST.trimEnd();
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
      const id = await applyManifest(validation);
      setDraft(draft);
      go(addressOf(["pipelines", ...id]));
    } catch (error) {
      setFailure(messageOf(error));
      setAttempts(attempts + 1);
    }
  };
  const { errors = [], warnings = [] } = validation ?? {};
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
      {canChange.value && (
        <TrialPanel
          validation={validation?.problem === "" && errors.length === 0 ? validation : undefined}
        />
      )}
    </>
  );
}

/** Returns the id of the pipeline, if it is only one. Throws if any couldn't be applied. */
async function applyManifest({ manifest, pipelines }: Validation): Promise<string[]> {
  const versions = Object.fromEntries(pipelines.map((one) => [one.pipeline_id, one.version]));
  const result = await call("POST /api/manifests/apply", { manifest, versions });
  const problems = [
    ...result.errors.map(({ line, message }) => `line ${line}: ${message}`),
    ...result.pipelines.filter(({ error }) => error !== "")
      .map(({ pipeline_id: id, error }) => `${id}: ${error}`),
  ];
  if (problems.length > 0) throw new Error(problems.join("; "));
  const done = result.pipelines.map(({ pipeline_id: id, action }) => `${id} is ${action}`);
  report(done.join(", "), COMMANDS.applyManifest());
  return result.pipelines.length === 1 ? result.pipelines.map((one) => one.pipeline_id) : [];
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
