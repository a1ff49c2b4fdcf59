import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { toast } from "../state/actions.ts";
import { Command } from "./basics.tsx";

const VISIBLE_MS = 8_000;

/** Reports a finished action. Stays while it has the focus or the pointer. */
export function Toast(): JSX.Element {
  const [isHeld, setHeld] = useState(false);
  const current = toast.value;
  useEffect(() => {
    if (current === undefined || isHeld) return;
    const timer = setTimeout(() => toast.value = undefined, VISIBLE_MS);
    return () => clearTimeout(timer);
  }, [current, isHeld]);
  return (
    <div role="status">
      {current !== undefined && (
        <div
          class="toast"
          onPointerEnter={() => setHeld(true)}
          onPointerLeave={() => setHeld(false)}
          onFocusIn={() => setHeld(true)}
          onFocusOut={() => setHeld(false)}
        >
          <div class="row">
            <b>{current.text}</b>
            <button type="button" class="btn push" onClick={() => toast.value = undefined}>
              Close
            </button>
          </div>
          {current.command !== undefined && <Command command={current.command} class="desk" />}
        </div>
      )}
    </div>
  );
}
