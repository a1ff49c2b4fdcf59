/** What the operator does: asks back where something can stop or be lost, and reports what was done. */
import { signal } from "@preact/signals";
import { messageOf } from "../api/errors.ts";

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
  /** Resolves with what was done: `orders is paused`. Empty if the page shows it in another way. */
  readonly run: (...values: string[]) => Promise<string>;
};

export type Report = { readonly text: string; readonly command?: string | undefined };

/** The action that waits for a confirmation, and why it has failed before. */
export const question = signal<{ readonly action: Action; readonly error: string } | undefined>(
  undefined,
);

export const toast = signal<Report | undefined>(undefined);

export function ask(action: Action): void {
  question.value = { action, error: "" };
}

/** Runs an action that can lose nothing without asking. If it fails, the dialog offers to repeat it. */
export async function perform(action: Action): Promise<void> {
  try {
    report(await action.run(), action.command());
  } catch (error) {
    question.value = { action, error: messageOf(error) };
  }
}

export function report(text: string, command?: string): void {
  if (text === "") return;
  toast.value = { text, command };
}
