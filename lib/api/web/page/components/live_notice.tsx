import type { JSX } from "preact";
import type { Live } from "../api/live.ts";
import { Notice } from "./basics.tsx";

type Props = {
  readonly live: Live<unknown>;
  /** What the response shows, as the start of a sentence. */
  readonly subject: string;
};

/** Says why a response is missing. `InterruptionNotice` says when the shown one is old. */
export function LiveNotice({ live: { data, error }, subject }: Props): JSX.Element | null {
  if (error === undefined || data !== undefined) return null;
  return <Notice state="blocked" title={`${subject} can't be shown`}>{error}</Notice>;
}
