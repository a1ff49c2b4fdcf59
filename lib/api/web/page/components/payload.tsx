import type { JSX } from "preact";
import type { ApiBytes } from "../../../http/api/contract.ts";
import { formatBytes } from "../format.ts";
import { formatJson } from "../json_text.ts";
import { CodeLines } from "./code.tsx";

/** The text of a payload; bytes that are no text stay in base64. */
export function textOf({ encoding, value }: Pick<ApiBytes, "encoding" | "value">): string {
  return encoding === "text" ? value : `base64:${value}`;
}

/** More would make the page slow. */
const SHOWN_CHARACTERS = 64_000;

export function Payload({ bytes }: { readonly bytes: ApiBytes }): JSX.Element {
  const text = formatJson(textOf(bytes));
  const isCut = bytes.is_truncated || text.length > SHOWN_CHARACTERS;
  return (
    <div class="field">
      <CodeLines text={text.slice(0, SHOWN_CHARACTERS)} />
      {isCut && <small class="muted">The beginning of {formatBytes(bytes.byte_length)}</small>}
    </div>
  );
}
