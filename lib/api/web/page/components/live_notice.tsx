import type { JSX } from "preact";
import type { Live } from "../api/live.ts";
import { Notice } from "./basics.tsx";

type Props = {
  readonly live: Live<unknown>;
  /** What the response shows, as the start of a sentence. */
  readonly subject: string;
};

/** Says why a response is missing, or that the shown one is old. */
export function LiveNotice({ live: { data, error }, subject }: Props): JSX.Element | null {
  if (error === undefined) return null;
  const title = `${subject} ${data === undefined ? "can't be shown" : "may be out of date"}`;
  return <Notice state="blocked" title={title}>{error}</Notice>;
}
