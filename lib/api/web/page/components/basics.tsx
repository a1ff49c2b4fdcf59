import type { ComponentChildren, JSX } from "preact";
import { useState } from "preact/hooks";
import type { PipelineState } from "../../../http/api/contract.ts";
import { formatFullTime, formatTime } from "../format.ts";
import { stoppedAt, today } from "../state/clock.ts";

/** What something is doing. Each state has a color and a shape. */
export type State = PipelineState | "running" | "incorrect";

type BadgeProps = {
  readonly state: State;
  readonly href?: string | undefined;
  readonly children: ComponentChildren;
};

export function Badge({ state, href, children }: BadgeProps): JSX.Element {
  // Without a connection, nothing is known to be well.
  const isOld = stoppedAt.value !== undefined && (state === "flowing" || state === "running");
  const shown = isOld ? "off" : state;
  const text = isOld ? <>Was: {children}</> : children;
  if (href === undefined) return <span class="badge" data-state={shown}>{text}</span>;
  return <a class="badge" data-state={shown} href={href}>{text}</a>;
}

type NoticeProps = {
  readonly state: State;
  readonly title: ComponentChildren;
  readonly children?: ComponentChildren;
};

/** The one thing that is wrong: what, since when, and what follows from it. */
export function Notice({ state, title, children }: NoticeProps): JSX.Element {
  return (
    <div class="notice" data-state={state}>
      <div>
        {/* Screen readers announce the title when it appears, but not each new number below. */}
        <strong role="status">{title}</strong>
        <div>{children}</div>
      </div>
    </div>
  );
}

type TimeProps = {
  /** In ms since 1970, or in RFC 3339. */
  readonly at: number | string;
  readonly precision?: "minutes" | "seconds";
};

export function Time({ at, precision = "minutes" }: TimeProps): JSX.Element {
  const time = new Date(at).getTime();
  return (
    <time dateTime={new Date(time).toISOString()} title={formatFullTime(time)}>
      {formatTime(time, today.value, precision)}
    </time>
  );
}

const COPIED_MS = 2_000;

type CommandProps = { readonly command: string; readonly class?: string };

/** A command line that does the same as the page, to copy. */
export function Command({ command, class: name = "" }: CommandProps): JSX.Element {
  const [isCopied, setCopied] = useState(false);
  const copy = async () => {
    await copyText(command);
    setCopied(true);
    setTimeout(() => setCopied(false), COPIED_MS);
  };
  return (
    <span class={`cmd ${name}`}>
      <code>{command}</code>
      <button type="button" class="btn" aria-label={`Copy ${command}`} onClick={() => void copy()}>
        {isCopied ? "Copied" : "Copy"}
      </button>
    </span>
  );
}

/** `navigator.clipboard` exists only on pages from localhost or with TLS. */
async function copyText(text: string): Promise<void> {
  if (navigator.clipboard !== undefined) return await navigator.clipboard.writeText(text);
  const field = document.createElement("textarea");
  field.value = text;
  document.body.append(field);
  field.select();
  document.execCommand("copy");
  field.remove();
}

type StatProps = {
  readonly name: string;
  readonly unit?: string;
  readonly class?: string;
  readonly children: ComponentChildren;
};

export function Stat({ name, unit, class: className, children }: StatProps): JSX.Element {
  return (
    <div class={className}>
      <dt>{name}</dt>
      <dd>{children}{unit !== undefined && <small>{unit}</small>}</dd>
    </div>
  );
}
