import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { messageOf } from "../api/errors.ts";
import { type Action, question, report } from "../state/actions.ts";
import { Command, Notice } from "./basics.tsx";

/** Asks back before an action is carried out. */
export function ActionDialog(): JSX.Element | null {
  const asked = question.value;
  if (asked === undefined) return null;
  return <Question key={asked.action.title} action={asked.action} firstError={asked.error} />;
}

type QuestionProps = { readonly action: Action; readonly firstError: string };

function Question({ action, firstError }: QuestionProps): JSX.Element {
  const { title, text, button, command, field, isRisk } = action;
  const dialog = useRef<HTMLDialogElement>(null);
  const [value, setValue] = useState(field?.value ?? "");
  const [error, setError] = useState(firstError);
  const [isRunning, setRunning] = useState(false);
  // The browser returns the focus to the button that opened the dialog when it closes.
  useEffect(() => dialog.current?.showModal(), []);
  const run = async (event: SubmitEvent) => {
    event.preventDefault();
    setRunning(true);
    setError("");
    try {
      report(await action.run(value), command(value));
      dialog.current?.close();
    } catch (cause) {
      setError(messageOf(cause));
      setRunning(false);
    }
  };
  return (
    <dialog
      ref={dialog}
      aria-labelledby="question"
      aria-describedby="consequence"
      onClose={() => question.value = undefined}
    >
      <h2 id="question">{title}</h2>
      <p id="consequence">{text}</p>
      <form class="fields" onSubmit={(event) => void run(event)}>
        {field !== undefined && (
          <label class="field">
            {field.label}
            <input
              required
              value={value}
              pattern={field.pattern}
              onInput={({ currentTarget }) => setValue(currentTarget.value)}
            />
          </label>
        )}
        <Command command={command(value)} />
        {error !== "" && <Notice state="blocked" title="This failed">{error}</Notice>}
        <div class="row">
          <button type="button" class="btn push" onClick={() => dialog.current?.close()}>
            Cancel
          </button>
          <button type="submit" class={`btn main ${isRisk ? "risk" : ""}`} disabled={isRunning}>
            {button}
          </button>
        </div>
      </form>
    </dialog>
  );
}
