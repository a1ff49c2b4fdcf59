import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import type { DeadLetter } from "../../../../http/api/contract.ts";
import { toRequest } from "../../../../http/api/request.ts";
import { call } from "../../api/client.ts";
import { Command, Notice, Time } from "../../components/basics.tsx";
import { Diff } from "../../components/code.tsx";
import { Editor } from "../../components/editor.tsx";
import { Payload } from "../../components/payload.tsx";
import { formatBytes, plural } from "../../format.ts";
import { compactJson, formatJson, isJson } from "../../json_text.ts";
import { ask, perform } from "../../state/actions.ts";
import { ROOT, setQuery } from "../../state/address.ts";
import { draftOf, setDraft } from "../../state/drafts.ts";
import { canChange } from "../../state/session.ts";
import { discardAction, draftNameOf, replayAction } from "./actions.ts";

/** Longer payloads are shown, but not edited here. */
const EDITABLE_BYTES = 256_000;

type Props = { readonly letter: DeadLetter };

/** One dead letter: why it failed, and its payload, which can be corrected and replayed. */
export function LetterPanel({ letter }: Props): JSX.Element {
  const { record, stage_id: stage, failed_at: at, attempts, error } = letter;
  const [message = "", ...details] = error.split("\n");
  return (
    <section class="panel letter" aria-labelledby="letter">
      <header>
        <h2 id="letter">{record.source_id}/{record.partition} {record.offset}</h2>
        <span class="muted">
          failed at {stage}, <Time at={at} precision="seconds" />, after{" "}
          {plural(attempts, "attempt")}
        </span>
        <button
          type="button"
          class="btn push narrow"
          onClick={() => setQuery({ id: undefined })}
        >
          Back to the list
        </button>
      </header>
      <Content letter={letter}>
        <Notice state="dead" title={message}>{details.join("\n")}</Notice>
      </Content>
    </section>
  );
}

function Content({ letter, children }: Props & { readonly children: JSX.Element }): JSX.Element {
  const payload = usePayload(letter);
  const isEditable = payload !== undefined && payload.encoding === "text" &&
    !payload.is_truncated && payload.byte_length <= EDITABLE_BYTES;
  const original = isEditable ? formatJson(payload.value) : "";
  const draft = draftNameOf(letter);
  const text = draftOf(draft) ?? original;
  const isCorrected = isEditable && text !== original;
  const isBroken = isCorrected && isJson(original) && !isJson(text);
  const replay = replayAction(letter, isCorrected ? restore(text, payload.value) : undefined);
  return (
    <>
      <div class="body">
        {children}
        {isEditable
          ? (
            <div class="field">
              <label for="payload">Payload{isJson(original) && ", JSON"}</label>
              <Editor
                id="payload"
                value={text}
                onInput={(value) => setDraft(draft, value === original ? undefined : value)}
                onSubmit={() => canChange.value && void perform(replay)}
                isReadOnly={!canChange.value}
              />
              {isBroken && <small class="why" data-state="blocked">This is no valid JSON.</small>}
            </div>
          )
          : payload !== undefined && (
            <div class="field">
              <h3>Payload, {formatBytes(payload.byte_length)}</h3>
              <Payload bytes={payload} />
              {payload.is_truncated && (
                <a
                  href={ROOT + wholeRecordUrl(letter).slice(1)}
                  download={`${letter.id.replaceAll("/", "-")}.json`}
                >
                  Download the whole record
                </a>
              )}
            </div>
          )}
        {isCorrected && (
          <div class="field">
            <h3>Your correction</h3>
            <Diff before={original} after={text} />
          </div>
        )}
        <Metadata letter={letter} />
      </div>
      {canChange.value && (
        <footer>
          {!isCorrected && <Command command={replay.command("")} class="desk" />}
          <div class="row push">
            <button type="button" class="btn risk" onClick={() => ask(discardAction(letter))}>
              Discard…
            </button>
            <button type="button" class="btn main" onClick={() => void perform(replay)}>
              {isCorrected ? "Replay corrected" : "Replay"}
            </button>
          </div>
        </footer>
      )}
    </>
  );
}

function wholeRecordUrl({ id, pipeline_id, stage_id }: DeadLetter): string {
  return toRequest("GET /api/dead-letters/{pipeline_id}/{id}", { pipeline_id, id, stage_id }).url;
}

/** The list has only the beginning of long payloads. */
function usePayload({ id, pipeline_id, stage_id, record }: DeadLetter) {
  const [payload, setPayload] = useState(record.payload);
  useEffect(() => {
    if (!record.payload.is_truncated || record.payload.byte_length > EDITABLE_BYTES) return;
    call("GET /api/dead-letters/{pipeline_id}/{id}", { pipeline_id, id, stage_id })
      .then((letter) => setPayload(letter.record.payload))
      // The beginning stays, and says that it is one.
      .catch(() => {});
  }, [id]);
  return payload;
}

/** JSON that came without line breaks goes back without them. */
function restore(text: string, original: string): string {
  return original === compactJson(original) ? compactJson(text) : text;
}

function Metadata({ letter: { record } }: Props): JSX.Element | null {
  const entries = Object.entries(record.metadata);
  const key = record.key.value;
  if (entries.length === 0 && key === "") return null;
  return (
    <dl class="pairs">
      {[...(key === "" ? [] : [["key", key]]), ...entries].map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}
