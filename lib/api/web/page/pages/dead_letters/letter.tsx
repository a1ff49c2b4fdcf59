import type { JSX } from "preact";
import type { DeadLetter } from "../../../../http/api/contract.ts";
import { toRequest } from "../../../../http/api/request.ts";
import { Command, Notice, Time } from "../../components/basics.tsx";
import { Diff } from "../../components/code.tsx";
import { Editor } from "../../components/editor.tsx";
import { Payload } from "../../components/payload.tsx";
import { formatBytes, plural } from "../../format.ts";
import { compactJson, formatJson, isJson } from "../../json_text.ts";
import { findLineEnd, withLineEnd } from "../../line_ends.ts";
import { ask, perform } from "../../state/actions.ts";
import { ROOT, setQuery } from "../../state/address.ts";
import { isBusy } from "../../state/bulk.ts";
import { discardAction, replayAction } from "./actions.ts";
import { correctionOf, dropCorrection, setCorrection } from "./corrections.ts";
import type { LetterAddress } from "./selection.ts";

/** Longer payloads are shown, but not edited here. */
const EDITABLE_BYTES = 256_000;
const TITLE_CHARS = 240;

type Props = { readonly letter: DeadLetter };

/** One dead letter: why it failed, and its payload, which can be corrected and replayed. */
export function LetterPanel({ letter }: Props): JSX.Element {
  const { record, stage_id: stage, failed_at: at, attempts, error } = letter;
  const [message = "", ...details] = error.split("\n");
  const isLong = error.length > TITLE_CHARS;
  return (
    <section class="panel letter" aria-labelledby="letter">
      <header>
        <h2 id="letter">{record.source_id}/{record.partition} {record.offset}</h2>
        <span class="muted">
          {stage === "" ? "waited when its pipeline was deleted" : `failed at ${stage}`},{" "}
          <Time at={at} precision="seconds" />, after {plural(attempts, "attempt")}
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
        <Notice state="dead" title={isLong ? `${message.slice(0, TITLE_CHARS)}…` : message}>
          {isLong
            ? (
              <details>
                <summary>The whole error</summary>
                {error}
              </details>
            )
            : details.join("\n")}
        </Notice>
      </Content>
    </section>
  );
}

function Content({ letter, children }: Props & { readonly children: JSX.Element }): JSX.Element {
  const { payload } = letter.record;
  const isEditable = payload.encoding === "text" && !payload.is_truncated &&
    payload.byte_length <= EDITABLE_BYTES &&
    (findLineEnd(payload.value) !== undefined || isJson(payload.value));
  const original = isEditable ? withLineEnd(formatJson(payload.value), "\n") : "";
  const correction = correctionOf(letter);
  const isCorrected = correction !== undefined;
  const text = correction ?? original;
  const isBroken = isCorrected && isJson(original) && !isJson(text);
  const replay = replayAction(letter, isCorrected ? restore(text, payload.value) : undefined);
  // The node reads an empty correction as none.
  const isReady = !isBusy.value && (!isCorrected || (isEditable && text !== ""));
  // The second click of a double click can come after a failed replay has ended.
  const onReplay = (clicks: number) => isReady && clicks <= 1 && void perform(replay);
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
                onInput={(value) => setCorrection(letter, value === original ? undefined : value)}
                onSubmit={() => onReplay(1)}
                isReadOnly={isBusy.value}
              />
              {isBroken && <small class="why" data-state="blocked">This is no valid JSON.</small>}
            </div>
          )
          : (
            <div class="field">
              <h3>Payload, {formatBytes(payload.byte_length)}</h3>
              <Payload bytes={payload} />
              <a
                href={ROOT + wholeRecordUrl(letter).slice(1)}
                download={`${letter.id.replaceAll("/", "-")}.json`}
              >
                Download the whole record
              </a>
            </div>
          )}
        {isCorrected && (
          <div class="field">
            <h3>Your correction</h3>
            <Diff before={original} after={text} />
            <DropCorrection letter={letter} />
          </div>
        )}
        <Metadata letter={letter} />
      </div>
      <footer>
        {!isCorrected && <Command command={replay.command("")} class="desk" />}
        <div class="row push">
          <button
            type="button"
            class="btn risk"
            disabled={isBusy.value}
            onClick={() => ask(discardAction(letter))}
          >
            Discard…
          </button>
          <button
            type="button"
            class="btn main"
            disabled={!isReady}
            onClick={({ detail }) => onReplay(detail)}
          >
            {isCorrected ? "Replay corrected" : "Replay"}
          </button>
        </div>
      </footer>
    </>
  );
}

function wholeRecordUrl({ id, pipeline_id, stage_id }: DeadLetter): string {
  return toRequest("GET /api/dead-letters/{pipeline_id}/{id}", { pipeline_id, id, stage_id }).url;
}

export function DropCorrection({ letter }: { readonly letter: LetterAddress }): JSX.Element {
  return (
    <button type="button" class="btn push" onClick={() => dropCorrection(letter)}>
      Drop the correction…
    </button>
  );
}

/** JSON that came without line breaks goes back without them, and other text with its own line ends. */
function restore(text: string, original: string): string {
  const restored = original === compactJson(original) ? compactJson(text) : text;
  return withLineEnd(restored, findLineEnd(original) ?? "\n");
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
