import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { formatReason } from "../format.ts";

/** A longer error is mostly the body of a response. */
const SHOWN_LENGTH = 240;

/** An error of a stage. The rest of a long one is a click away. */
export function Reason({ text }: { readonly text: string }): JSX.Element {
  const [isWhole, setWhole] = useState(false);
  const reason = formatReason(text);
  if (isWhole || reason.length <= SHOWN_LENGTH) return <>{reason}</>;
  return (
    <>
      {reason.slice(0, SHOWN_LENGTH).toWellFormed()}…{" "}
      <button type="button" class="link" onClick={() => setWhole(true)}>Show all</button>
    </>
  );
}
