import type { JSX } from "preact";
import { Notice } from "../../components/basics.tsx";
import { formatCount, plural } from "../../format.ts";
import { bulk, cancelBulk } from "../../state/bulk.ts";

/** Progress of a replay or discard of many dead letters. */
export function BulkProgress(): JSX.Element | null {
  const work = bulk.value;
  if (work === undefined) return null;
  const { kind, pipelineId, total, done, searched, error } = work;
  const verb = kind === "replay" ? "Replaying" : "Discarding";
  if (error !== undefined) {
    return (
      <Notice state="blocked" title={`${verb} stopped after ${formatCount(done)}`}>
        {error}. The others are kept.{" "}
        <button type="button" class="btn" onClick={() => bulk.value = undefined}>Close</button>
      </Notice>
    );
  }
  return (
    <section class="panel" aria-label={`${verb} in progress`}>
      <header>
        <b>
          {verb} {searched === undefined ? plural(total, "dead letter") : "matching dead letters"}
          {" "}
          of {pipelineId}
        </b>
        <progress {...searched === undefined && { max: total, value: done }} aria-label={verb} />
        <span role="status">
          {formatCount(done)} done, {searched === undefined
            ? `${formatCount(total - done)} left`
            : `${formatCount(searched)} searched`}
        </span>
        <button type="button" class="btn" onClick={cancelBulk}>Cancel</button>
      </header>
    </section>
  );
}
