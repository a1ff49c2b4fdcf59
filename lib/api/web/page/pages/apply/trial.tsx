import { signal } from "@preact/signals";
import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import type { Output } from "../../../../http/api/contract.ts";
import { call } from "../../api/client.ts";
import { messageOf } from "../../api/errors.ts";
import { draftOf, setDraft } from "../../state/drafts.ts";
import { SAMPLE_DRAFT } from "./use_manifest.ts";
import { readEvents } from "../../api/events.ts";
import { Badge, Notice } from "../../components/basics.tsx";
import { Editor } from "../../components/editor.tsx";
import { textOf } from "../../components/payload.tsx";
import type { Validation } from "./use_validation.ts";

const PAUSE_MS = 300;
/** How long the page waits for a record of a running pipeline. */
const SAMPLE_MS = 10_000;

type Trial = Output<"POST /api/manifests/try">;
type Sample = { readonly payload: string; readonly metadata: Record<string, string> };

type Props = {
  /** Undefined unless the text is valid. */
  readonly validation: Validation | undefined;
  /** Gets the fields that the first sample has at any step. */
  readonly onFields: (fields: readonly string[]) => void;
};

/** By stage. They stay while other views are shown. */
const givenAnswers = signal<Readonly<Record<string, string>>>({});

/** Shows sample records after every step of the text. */
export function TrialPanel({ validation, onFields }: Props): JSX.Element {
  const text = draftOf(SAMPLE_DRAFT) ?? "";
  const setText = (typed: string) => setDraft(SAMPLE_DRAFT, typed || undefined);
  const [sample, setSample] = useState<Sample>();
  const [note, setNote] = useState("");
  const [result, setResult] = useState<{ trial?: Trial; problem?: string }>({});
  const [chosen, setChosen] = useState("");
  const [uncalled, setUncalled] = useState<readonly string[]>([]);
  const given = givenAnswers.value;
  const pipelines = validation?.pipelines.filter(({ is_job }) => !is_job) ?? [];
  const pipeline = pipelines.find((one) => one.pipeline_id === chosen) ?? pipelines[0];
  const [manifest, pipeline_id] = [validation?.manifest, pipeline?.pipeline_id];
  useEffect(() => {
    if (manifest === undefined || pipeline_id === undefined || text.trim() === "") {
      return setResult({});
    }
    let isCurrent = true;
    const records = splitPayloads(text).map((payload) => ({
      payload,
      metadata: sample?.metadata ?? {},
    }));
    const answers = Object.fromEntries(
      Object.entries(given).filter(([id, json]) => uncalled.includes(id) && json.trim() !== ""),
    );
    const timer = setTimeout(async () => {
      const next = await call("POST /api/manifests/try", {
        manifest,
        pipeline_id,
        records,
        answers,
      })
        .then((trial) => ({ trial }), (error) => ({ problem: messageOf(error) }));
      if (!isCurrent) return;
      setResult(next);
      if (!("trial" in next)) return;
      setUncalled(next.trial.uncalled_stages);
      onFields(listFields(next.trial));
    }, PAUSE_MS);
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [manifest, pipeline_id, text, sample, given, uncalled.join()]);
  const take = async (id: string): Promise<void> => {
    setNote("Waiting for a record…");
    try {
      const taken = await takeSample(id);
      setSample(taken);
      setText(taken.payload);
      setNote("");
    } catch (error) {
      setNote(messageOf(error));
    }
  };
  const { trial, problem } = result;
  return (
    <section class="panel trial" aria-labelledby="trial">
      <header>
        <h2 id="trial">Try a record</h2>
        <span class="muted" role="status">
          {note || "Sinks, services, databases and APIs are not called."}
        </span>
        {pipelines.length > 1 && (
          <label class="field">
            Pipeline
            <select
              value={pipeline_id}
              onChange={({ currentTarget }) => setChosen(currentTarget.value)}
            >
              {pipelines.map(({ pipeline_id: id }) => <option key={id}>{id}</option>)}
            </select>
          </label>
        )}
        {pipeline !== undefined && pipeline.version > 0 && (
          <button
            type="button"
            class="btn push"
            onClick={() => void take(pipeline.pipeline_id)}
          >
            Take one from {pipeline_id}
          </button>
        )}
      </header>
      <div class="body">
        <div class="field">
          <span id="sample" class="muted">
            Sample: JSON, one record per line, or CSV with its header
          </span>
          <Editor value={text} onInput={setText} labelledBy="sample" />
        </div>
        {uncalled.map((id, i) => (
          <div key={id} class="field">
            <span id={`answer-${i}`} class="muted">
              Answer of {id}: the fields that it adds, as a JSON object
            </span>
            <Editor
              value={given[id] ?? ""}
              onInput={(json) => givenAnswers.value = { ...givenAnswers.value, [id]: json }}
              labelledBy={`answer-${i}`}
            />
          </div>
        ))}
        {validation === undefined && text.trim() !== "" && (
          <p class="muted">The steps run when the manifest is valid.</p>
        )}
        {problem !== undefined && (
          <Notice state="blocked" title="It can't be tried">{problem}</Notice>
        )}
        {trial?.warnings.map((warning) => (
          <p key={warning}>
            <Badge state="paused">Warning</Badge> {warning}
          </p>
        ))}
        {trial?.records.map(({ steps }, i) => (
          <ol key={i} aria-label={`Record ${i + 1}`}>
            {steps.map((step, at) => <Step key={at} step={step} />)}
          </ol>
        ))}
      </div>
    </section>
  );
}

function Step({ step }: { readonly step: Trial["records"][number]["steps"][number] }): JSX.Element {
  const { stage_id, result, payloads, next_stages, target, error } = step;
  return (
    <li>
      <div>
        <b>{stage_id}</b>{" "}
        {result === "sent" && <span class="muted">→ {next_stages.join(", ")}</span>}
        {result === "filtered" && <Badge state="paused">Filtered out</Badge>}
        {result === "reached" && <Badge state="flowing">Reached</Badge>}
        {result === "dead" && <Badge state="dead">Dead letter</Badge>} {target || error}
      </div>
      <pre class="code">
        {payloads.map((bytes, i) => <span key={i}>{textOf(bytes)}{bytes.is_truncated && "…"}</span>)}
      </pre>
    </li>
  );
}

function listFields({ records: [first] }: Trial): string[] {
  return (first?.steps ?? []).flatMap(({ payloads }) => payloads).flatMap(({ value }) => {
    try {
      return Object.keys(JSON.parse(value)).filter((key) => /^[a-z_]\w*$/i.test(key));
    } catch {
      return [];
    }
  }).map((key) => `record.json.${key}`);
}

function splitPayloads(text: string): string[] {
  try {
    JSON.parse(text);
    // A string of JSON has no line break.
    return [text.replaceAll(/\s*\n\s*/g, "")];
  } catch {
    return text.split("\n").filter((line) => line.trim() !== "");
  }
}

/** The next record that leaves the first source. */
async function takeSample(id: string): Promise<Sample> {
  const { stages } = await call("GET /api/pipelines/{id}", { id });
  const stage_id = stages.find(({ type }) => type === "source")?.id;
  const stream = new AbortController();
  const { promise, resolve, reject } = Promise.withResolvers<Sample>();
  const timer = setTimeout(
    () => reject(new Error(`No record has arrived in ${SAMPLE_MS / 1_000} s; paste one.`)),
    SAMPLE_MS,
  );
  readEvents("GET /api/pipelines/{id}/tap", { id, stage_id }, stream.signal, {
    onEvent: (event) => {
      if (!("record" in event)) return;
      const { payload, metadata } = event.record;
      if (payload.is_truncated || payload.encoding !== "text") {
        reject(new Error("The record is too large, or is no text; paste one."));
      } else resolve({ payload: payload.value, metadata });
    },
  }).catch(reject);
  return promise.finally(() => {
    clearTimeout(timer);
    stream.abort();
  });
}
