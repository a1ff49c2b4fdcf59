/** What the page knows of the editor, which is a script of its own. */
import type { ExpressionWords } from "./expressions.ts";

export type Finding = {
  readonly line: number;
  /** Such as `spec.steps[1].filter`. */
  readonly path: string;
  readonly message: string;
  readonly isWarning?: boolean;
};

export type EditorOptions = {
  readonly label: string;
  readonly text: string;
  /** The JSON Schema of manifests. */
  readonly schema: Promise<object>;
  /** Undefined if they are not known. */
  readonly readWords: () => ExpressionWords | undefined;
  readonly onInput: (text: string) => void;
  /** Ctrl Enter. */
  readonly onSubmit: () => void;
};

export type MountedEditor = {
  setText(text: string): void;
  setFindings(findings: readonly Finding[]): void;
  destroy(): void;
};

export type Mount = (host: HTMLElement, options: EditorOptions) => MountedEditor;

/** Set by the script. */
export type EditorGlobals = { mountEditor?: Mount };
