import type { JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { hasSingleKeys, isHelpOpen, setSingleKeys } from "../state/keyboard.ts";

const KEYS = [
  ["/", "Filter"],
  ["j  k", "Next and previous row"],
  ["Enter", "Open"],
  ["Esc", "Close, then go back"],
  ["g  p", "Pipelines"],
  ["g  j", "Jobs"],
  ["g  d", "Dead letters"],
  ["g  s", "Services"],
  ["g  c", "Cluster"],
  ["g  a", "Apply"],
  ["Ctrl Enter", "Apply or replay"],
  ["?", "This list"],
] as const;

export function KeyboardHelp(): JSX.Element | null {
  return isHelpOpen.value ? <Help /> : null;
}

function Help(): JSX.Element {
  const dialog = useRef<HTMLDialogElement>(null);
  useEffect(() => dialog.current?.showModal(), []);
  return (
    <dialog ref={dialog} aria-labelledby="keys" onClose={() => isHelpOpen.value = false}>
      <h2 id="keys">Keyboard</h2>
      <dl class="keys">
        {KEYS.map(([key, purpose]) => (
          <div key={key}>
            <dt>
              <kbd>{key}</kbd>
            </dt>
            <dd>{purpose}</dd>
          </div>
        ))}
      </dl>
      <div class="row">
        <label class="row">
          <input
            type="checkbox"
            checked={hasSingleKeys.value}
            onChange={({ currentTarget }) => setSingleKeys(currentTarget.checked)}
          />
          Use keys without Ctrl
        </label>
        <button type="button" class="btn push" onClick={() => dialog.current?.close()}>
          Close
        </button>
      </div>
    </dialog>
  );
}
