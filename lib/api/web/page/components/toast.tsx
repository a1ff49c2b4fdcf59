import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { closeReport, type Report, reports } from "../state/actions.ts";
import { Command } from "./basics.tsx";

const VISIBLE_MS = 8_000;

/** Shows what has become of actions. */
export function Toasts(): JSX.Element {
  return (
    <div class="toasts" role="status">
      {reports.value.map((report, i) => <Toast key={i} report={report} />)}
    </div>
  );
}

/** A toast stays while it has the focus or the pointer. */
function Toast({ report }: { readonly report: Report }): JSX.Element {
  const [isHeld, setHeld] = useState(false);
  useEffect(() => {
    if (report.stays || isHeld) return;
    const timer = setTimeout(() => closeReport(report), VISIBLE_MS);
    return () => clearTimeout(timer);
  }, [report, isHeld]);
  return (
    <div
      class="toast"
      onPointerEnter={() => setHeld(true)}
      onPointerLeave={() => setHeld(false)}
      onFocusIn={() => setHeld(true)}
      onFocusOut={() => setHeld(false)}
    >
      <div class="row">
        <b>{report.text}</b>
        <button type="button" class="btn push" onClick={() => closeReport(report)}>Close</button>
      </div>
      {report.command !== undefined && <Command command={report.command} class="desk" />}
    </div>
  );
}
