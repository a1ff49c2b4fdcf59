import type { JSX } from "preact";
import { Notice } from "../../components/basics.tsx";
import { formatCount, plural } from "../../format.ts";
import { bulk, cancelBulk } from "../../state/bulk.ts";

/** Progress of a replay or discard of many dead letters, or of one that takes long. */
export function BulkProgress(): JSX.Element | null {
  const work = bulk.value;
  if (work?.result === undefined) return null;
  const { kind, request, total, result: { tally, message }, isWaiting, error } = work;
  const verb = kind === "replay" ? "Replaying" : "Discarding";
  if (error !== undefined) {
    return (
      <Notice state="blocked" title={`Stopped after ${message}`}>
        {error}.{tally.count < total && " The others are kept."}{" "}
        <button type="button" class="btn" onClick={() => bulk.value = undefined}>Close</button>
      </Notice>
    );
  }
  if (tally.count >= total && !isWaiting) return null;
  const left = isWaiting ? tally.waiting : total - tally.count;
  return (
    <section class="panel" aria-label={`${verb} in progress`}>
      <header>
        <b>{verb} {plural(total, "dead letter")} of {request.pipeline_id}</b>
        <progress max={total} value={total - left} aria-label={verb} />
        <span role="status">{message}, {formatCount(left)} {isWaiting ? "waiting" : "left"}</span>
        <button type="button" class="btn" onClick={cancelBulk}>
          {isWaiting ? "Stop waiting" : "Cancel"}
        </button>
      </header>
    </section>
  );
}
