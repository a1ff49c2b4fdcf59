import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import {
  type Action,
  type ActionError,
  addReport,
  closeReport,
  FAILURE_TITLES,
  question,
  reportFailure,
  send,
  waitingReport,
} from "../state/actions.ts";
import { Command, Notice } from "./basics.tsx";

/** Asks back before an action is carried out. */
export function ActionDialog(): JSX.Element | null {
  const asked = question.value;
  if (asked === undefined) return null;
  return <Question key={asked.action.title} action={asked.action} firstError={asked.error} />;
}

type QuestionProps = { readonly action: Action; readonly firstError: ActionError | undefined };

function Question({ action, firstError }: QuestionProps): JSX.Element {
  const { title, text, button, command, fields = [], isRisk, dismissal = "Cancel" } = action;
  const dialog = useRef<HTMLDialogElement>(null);
  const [values, setValues] = useState(fields.map(({ value }) => value));
  const [error, setError] = useState(firstError);
  const [isRunning, setRunning] = useState(false);
  // A second click can come before the button is drawn as disabled.
  const isSent = useRef(false);
  const [waiting] = useState(() => waitingReport(action));
  // The browser returns the focus to the button that opened the dialog when it closes.
  useEffect(() => dialog.current?.showModal(), []);
  const run = async (event: SubmitEvent) => {
    event.preventDefault();
    if (isSent.current || error?.failure === "changed") return;
    isSent.current = true;
    setRunning(true);
    setError(undefined);
    const failure = await send(action, values);
    isSent.current = false;
    closeReport(waiting);
    if (failure === undefined) return dialog.current?.close();
    if (!dialog.current?.open) return reportFailure(button, failure);
    setError(failure);
    setRunning(false);
  };
  const onClose = () => {
    if (isSent.current) addReport(waiting);
    question.value = undefined;
  };
  return (
    <dialog
      ref={dialog}
      aria-labelledby="question"
      aria-describedby="consequence"
      onClose={onClose}
    >
      <h2 id="question">{title}</h2>
      <p id="consequence">{text}</p>
      <form class="fields" onSubmit={(event) => void run(event)}>
        {fields.map(({ label, pattern }, i) => (
          <label key={label} class="field">
            {label}
            <input
              required
              value={values[i]}
              pattern={pattern}
              onInput={({ currentTarget }) => setValues(values.with(i, currentTarget.value))}
            />
          </label>
        ))}
        <Command command={command(...values)} />
        {error && (
          <Notice state="blocked" title={FAILURE_TITLES[error.failure]}>{error.message}</Notice>
        )}
        {isRunning && <p role="status">The request is sent. Closing this does not stop it.</p>}
        <div class="row">
          <button type="button" class="btn push" onClick={() => dialog.current?.close()}>
            {isRunning || error !== undefined ? "Close" : dismissal}
          </button>
          {/* The question is about what is no longer there. */}
          {error?.failure !== "changed" && (
            <button type="submit" class={`btn main ${isRisk ? "risk" : ""}`} disabled={isRunning}>
              {button}
            </button>
          )}
        </div>
      </form>
    </dialog>
  );
}
