import type { JSX } from "preact";

export type EditorError = {
  readonly line: number;
  readonly message: string;
  readonly isWarning?: boolean;
};

type Props = {
  readonly value: string;
  readonly onInput: (value: string) => void;
  /** Ctrl Enter. */
  readonly onSubmit?: () => void;
  readonly errors?: readonly EditorError[];
  readonly id?: string;
  readonly labelledBy?: string;
  readonly describedBy?: string;
  readonly isReadOnly?: boolean;
};

/**
 * A text field with line numbers and errors. They belong to the same text below the field, which wraps
 * in the same way.
 */
export function Editor(props: Props): JSX.Element {
  const { value, onInput, onSubmit, errors = [], id, labelledBy, describedBy, isReadOnly } = props;
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key !== "Enter" || !(event.ctrlKey || event.metaKey)) return;
    event.preventDefault();
    onSubmit?.();
  };
  return (
    <div class="edit">
      <pre class="code" aria-hidden="true">
        {value.split("\n").map((line, i) => (
          <Line key={i} text={line} error={errors.find((one) => one.line === i + 1)} />
        ))}
      </pre>
      <textarea
        id={id}
        aria-labelledby={labelledBy}
        aria-describedby={describedBy}
        aria-invalid={errors.some(({ isWarning }) => !isWarning)}
        spellcheck={false}
        autocomplete="off"
        wrap="soft"
        readOnly={isReadOnly}
        value={value}
        onInput={({ currentTarget }) => onInput(currentTarget.value)}
        onKeyDown={onKeyDown}
      />
    </div>
  );
}

type LineProps = { readonly text: string; readonly error: EditorError | undefined };

function Line({ text, error }: LineProps): JSX.Element {
  if (error === undefined) return <span>{text}</span>;
  const { message, isWarning } = error;
  return (
    <b data-state={isWarning ? "paused" : "blocked"}>
      {text}
      <em>{message}</em>
    </b>
  );
}
