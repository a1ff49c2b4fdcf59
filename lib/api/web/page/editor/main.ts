/** The editor of manifests. Only the page Apply loads this script. */
import {
  acceptCompletion,
  autocompletion,
  closeBrackets,
  closeBracketsKeymap,
  type CompletionSource,
} from "@codemirror/autocomplete";
import { defaultKeymap, history, historyKeymap, indentWithTab } from "@codemirror/commands";
import { yaml } from "@codemirror/lang-yaml";
import { bracketMatching, HighlightStyle, syntaxHighlighting } from "@codemirror/language";
import { type Diagnostic, lintGutter, lintKeymap, setDiagnostics } from "@codemirror/lint";
import type { Text } from "@codemirror/state";
import { EditorView, keymap, lineNumbers } from "@codemirror/view";
import { tags } from "@lezer/highlight";
import { suggest } from "./complete.ts";
import type { EditorGlobals, EditorOptions, Finding, Mount, MountedEditor } from "./contract.ts";

/** Chromium keeps the color of replaced text in an inline style, which the policy refuses. */
const SHADES = HighlightStyle.define([
  { tag: tags.definition(tags.propertyName), opacity: 0.7 },
  { tag: tags.comment, opacity: 0.62 },
]);

/** Chromium would also keep a background color or a text decoration. */
const underline = (color: string) => ({
  backgroundImage: `linear-gradient(var(--${color}-soft), var(--${color}-soft))`,
  backgroundRepeat: "repeat",
  boxShadow: `inset 0 -2px var(--${color})`,
});

/** A marker of the library is an image, which the content security policy refuses. */
const marker = (color: string, shape: string) => ({
  content: "normal",
  background: `var(--${color})`,
  clipPath: `var(--${shape})`,
  margin: "5px 0 0",
  ...{ width: "10px", height: "10px" },
});

const THEME = EditorView.theme({
  "&": {
    background: "var(--sunken)",
    border: "1px solid var(--border)",
    borderRadius: "var(--r1)",
  },
  "&.cm-focused": { outline: "2px solid var(--ink)" },
  ".cm-scroller": { font: "var(--text-s)/20px var(--mono)", borderRadius: "var(--r1)" },
  ".cm-content": { minHeight: "240px", caretColor: "var(--ink)" },
  ".cm-gutters": { background: "none", border: "0", color: "var(--muted)" },
  ".cm-tooltip": {
    ...{ background: "var(--surface)", color: "var(--ink)", border: "1px solid var(--border)" },
    maxWidth: "min(480px, 90vw)",
  },
  ".cm-tooltip-autocomplete ul li[aria-selected]": {
    background: "var(--ink)",
    color: "var(--surface)",
  },
  ".cm-lintRange-error": underline("blocked"),
  ".cm-lintRange-warning": underline("paused"),
  ".cm-lint-marker-error": marker("blocked", "square"),
  ".cm-lint-marker-warning": marker("paused", "circle"),
});

const mount: Mount = (
  host: HTMLElement,
  { label, text, schema, readWords, onInput, onSubmit }: EditorOptions,
): MountedEditor => {
  // In a shadow root the library needs no <style> element, which the content security policy refuses.
  const root = host.shadowRoot ?? host.attachShadow({ mode: "open" });
  const submit = (): boolean => {
    onSubmit();
    return true;
  };
  const view = new EditorView({
    doc: text,
    parent: root,
    root,
    extensions: [
      ...[THEME, lineNumbers(), lintGutter(), EditorView.lineWrapping, history()],
      ...[yaml(), syntaxHighlighting(SHADES), bracketMatching(), closeBrackets()],
      autocompletion({ override: [completeFrom(schema, readWords)], icons: false }),
      keymap.of([
        { key: "Mod-Enter", run: submit },
        { key: "Tab", run: acceptCompletion },
        ...[
          indentWithTab,
          ...closeBracketsKeymap,
          ...defaultKeymap,
          ...historyKeymap,
          ...lintKeymap,
        ],
      ]),
      EditorView.contentAttributes.of({ "aria-label": label }),
      EditorView.updateListener.of(({ docChanged, state }) => {
        if (docChanged) onInput(state.doc.toString());
      }),
    ],
  });
  // The page would take them for its own keys.
  view.dom.addEventListener("keydown", (event) => event.stopPropagation());
  return {
    setText(insert) {
      const { doc } = view.state;
      if (insert !== doc.toString()) {
        view.dispatch({ changes: { from: 0, to: doc.length, insert } });
      }
    },
    setFindings(findings) {
      const { state } = view;
      view.dispatch(setDiagnostics(state, findings.map((one) => locate(state.doc, one))));
    },
    destroy: () => view.destroy(),
  };
};

(globalThis as EditorGlobals).mountEditor = mount;

function completeFrom(
  schema: Promise<object>,
  readWords: EditorOptions["readWords"],
): CompletionSource {
  return async (context) => {
    const { pos, explicit, state } = context;
    const from = context.matchBefore(/[\w./]+/)?.from ?? pos;
    if (from === pos && !explicit) return null;
    const options = suggest(await schema, state.doc.toString(), from, pos, readWords())
      // Suggestions that match equally well keep the order of the schema, which lists common options first.
      .map((option, i) => ({ ...option, sortText: String(i).padStart(4, "0") }));
    // In an expression, what follows a dot depends on what precedes it.
    return { from, options, validFor: /^[\w/]*$/ };
  };
}

/** Marks the last key of the path if its line has it, or else the line. */
function locate(doc: Text, { line: number, path, message, isWarning }: Finding): Diagnostic {
  const line = doc.line(Math.min(Math.max(number, 1), doc.lines));
  const key = /\w+$/.exec(path)?.[0];
  const match = (key && new RegExp(`\\b${key}:( +[^\\s,{}[\\]]+)?`).exec(line.text)) ||
    /\S.*/.exec(line.text);
  const from = line.from + (match?.index ?? 0);
  const severity = isWarning ? "warning" : "error";
  return {
    from,
    to: from + (match?.[0].length ?? 0),
    severity,
    message: path ? `${path}: ${message}` : message,
  };
}
