/** What the operator does: asks back where something can stop or be lost, and reports what was done. */
import { signal } from "@preact/signals";
import { type Failure, failureOf, messageOf } from "../api/errors.ts";
import { refreshLive } from "../api/live.ts";

type Field = { readonly label: string; readonly value: string; readonly pattern: string };

export type Action = {
  /** As a question: `Pause orders?` */
  readonly title: string;
  /** What happens then. */
  readonly text: string;
  /** Label of the button, which names the object. */
  readonly button: string;
  /** Label of the button that closes the question, if `Cancel` would be ambiguous. */
  readonly dismissal?: string;
  /** The command that does the same; `values` are those of the fields. */
  readonly command: (...values: string[]) => string;
  /** What the operator has to type. */
  readonly fields?: readonly Field[];
  /** Whether it cannot be undone. */
  readonly isRisk?: boolean;
  /** Resolves with the answer of the node: `pipeline orders paused`. Empty if the page shows it in another way. */
  readonly run: (...values: string[]) => Promise<string>;
};

export type Report = {
  readonly text: string;
  readonly command?: string | undefined;
  /** A failure, or a request without an answer, stays until it is closed. */
  readonly stays?: boolean;
};

export type ActionError = { readonly failure: Failure; readonly message: string };

export const FAILURE_TITLES: Readonly<Record<Failure, string>> = {
  changed: "Nothing was done, since this has changed",
  unknown: "The outcome is unknown: check it before you repeat this",
  failed: "This failed",
};

/** The action that waits for a confirmation, and why it has failed before. */
export const question = signal<
  { readonly action: Action; readonly error?: ActionError } | undefined
>(undefined);

/** Oldest first. */
export const reports = signal<readonly Report[]>([]);

/** A faster answer needs no notice that the page waits for it. */
const WAITING_AFTER_MS = 1_000;

/** The buttons of the actions that `perform` has sent, and that have no answer yet. */
const unanswered = new Set<string>();

export function ask(action: Action): void {
  question.value = { action };
}

/** Sends the action, and reports the answer once the page shows its effect. Returns why it has failed. */
export async function send(
  action: Action,
  values: readonly string[],
): Promise<ActionError | undefined> {
  try {
    const text = await action.run(...values);
    await refreshLive();
    report(text, action.command(...values));
    return undefined;
  } catch (error) {
    await refreshLive();
    return { failure: failureOf(error), message: messageOf(error) };
  }
}

/** Runs an action that can lose nothing without asking. If it fails, the dialog says why. */
export async function perform(action: Action): Promise<void> {
  if (unanswered.has(action.button)) return;
  unanswered.add(action.button);
  const waiting = waitingReport(action);
  const timer = setTimeout(() => addReport(waiting), WAITING_AFTER_MS);
  const error = await send(action, []);
  clearTimeout(timer);
  closeReport(waiting);
  unanswered.delete(action.button);
  if (error === undefined) return;
  // The buttons of an open question must keep their meaning.
  if (question.value === undefined) question.value = { action, error };
  else reportFailure(action.button, error);
}

export function waitingReport({ button }: Action): Report {
  return { text: `${button}: the request is sent, and the node has not answered yet`, stays: true };
}

export function report(text: string, command?: string): void {
  if (text !== "") addReport({ text, command });
}

export function reportFailure(subject: string, { failure, message }: ActionError): void {
  addReport({ text: `${subject}. ${FAILURE_TITLES[failure]}: ${message}`, stays: true });
}

/** The report replaces those that do not stay. */
export function addReport(added: Report): void {
  reports.value = [...reports.value.filter(({ stays }) => stays), added];
}

export function closeReport(closed: Report): void {
  reports.value = reports.value.filter((it) => it !== closed);
}
