import type { JSX } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { call } from "../../api/client.ts";
import { Editor } from "../../components/editor.tsx";
import type { EditorGlobals, Finding, Mount, MountedEditor } from "../../editor/contract.ts";
import type { ExpressionWords } from "../../editor/expressions.ts";
import { ROOT } from "../../state/address.ts";

type Props = {
  readonly text: string;
  /** Undefined while the text is validated; the marks then move with the edits. */
  readonly findings: readonly Finding[] | undefined;
  /** Fields of a sample, such as `record.json.id`. */
  readonly fields: readonly string[];
  readonly onInput: (text: string) => void;
  readonly onSubmit: () => void;
};

/** A plain text field if the script of the editor can't be loaded. */
export function ManifestEditor(props: Props): JSX.Element {
  const { text, findings, onInput, onSubmit } = props;
  const host = useRef<HTMLDivElement>(null);
  const latest = useRef(props);
  latest.current = props;
  const [editor, setEditor] = useState<MountedEditor>();
  const [isMissing, setMissing] = useState(false);
  useEffect(() => {
    let mounted: MountedEditor | undefined;
    const schema = call("GET /api/manifests/schema", {}).catch(() => ({}));
    let words: ExpressionWords | undefined;
    call("GET /api/manifests/expressions", {}).then((loaded) => words = loaded, () => {});
    loadEditor().then((mount) => {
      if (host.current === null) return;
      mounted = mount(host.current, {
        ...{ label: "Manifest", text: latest.current.text, schema },
        readWords: () => words && { ...words, fields: [...words.fields, ...latest.current.fields] },
        onInput: (value) => latest.current.onInput(value),
        onSubmit: () => latest.current.onSubmit(),
      });
      setEditor(mounted);
    }, () => setMissing(true));
    return () => mounted?.destroy();
  }, []);
  useLayoutEffect(() => editor?.setText(text), [editor, text]);
  useLayoutEffect(() => findings && editor?.setFindings(findings), [
    editor,
    JSON.stringify(findings),
  ]);
  if (isMissing) {
    return (
      <Editor
        value={text}
        errors={findings ?? []}
        {...{ onInput, onSubmit }}
        labelledBy="manifest"
        describedBy="errors"
      />
    );
  }
  return (
    <div class="field">
      <div ref={host} style={{ minWidth: 0 }} />
      <small class="muted desk">Ctrl Space completes. Esc, then Tab leaves the editor.</small>
    </div>
  );
}

/** The script is not part of the page's bundle. */
function loadEditor(): Promise<Mount> {
  const globals = globalThis as EditorGlobals;
  return new Promise((resolve, reject) => {
    if (globals.mountEditor !== undefined) return resolve(globals.mountEditor);
    const script = document.createElement("script");
    script.type = "module";
    script.src = `${ROOT}editor.js`;
    script.onload = script.onerror = () => {
      script.remove();
      if (globals.mountEditor === undefined) reject(new Error("the editor can't be loaded"));
      else resolve(globals.mountEditor);
    };
    document.head.append(script);
  });
}
