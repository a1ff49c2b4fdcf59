import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { Output, Pipeline, WaitingRecord } from "../../../../http/api/contract.ts";
import { call } from "../../api/client.ts";
import { messageOf } from "../../api/errors.ts";
import { Time } from "../../components/basics.tsx";
import { type Column, List } from "../../components/list.tsx";
import { Payload, textOf } from "../../components/payload.tsx";
import { formatUnreachable, plural } from "../../format.ts";
import { now } from "../../state/clock.ts";
import { canChange } from "../../state/session.ts";
import { Button } from "./actions.tsx";

const ROUTE = "GET /api/pipelines/{id}/waiting";

/** Younger records are only on their way. */
const MIN_LAG_MS = 3_000;

/** The oldest waiting records. They are read on request, since the audit log records each look. */
export function WaitingPanel({ pipeline }: { readonly pipeline: Pipeline }): JSX.Element | null {
  const { id, backlog, oldest_waiting_ms: lagMs } = pipeline;
  const [waiting, setWaiting] = useState<Output<typeof ROUTE>>();
  const [opened, setOpened] = useState<WaitingRecord>();
  const [readAt, setReadAt] = useState(0);
  const [error, setError] = useState("");
  const isWaiting = backlog > 0 && lagMs >= MIN_LAG_MS;
  if (!canChange.value || (waiting === undefined && !isWaiting)) return null;
  const show = (loaded?: Output<typeof ROUTE>) => {
    setWaiting(loaded);
    setReadAt(now.peek());
    setOpened(undefined);
    setError("");
  };
  const load = () => void call(ROUTE, { id }).then(show, (cause) => setError(messageOf(cause)));
  const { records = [], unreachable_nodes: unreachable = [] } = waiting ?? {};
  const problem = error ||
    (unreachable.length > 0 ? `${formatUnreachable(unreachable)}: records may be missing.` : "");
  return (
    <section class="panel" aria-labelledby="waiting">
      <header>
        <h2 id="waiting">Waiting</h2>
        <span class="muted">{plural(backlog, "record")}, as accepted before any step</span>
        <div class="row push">
          <Button label={waiting === undefined ? "Show the oldest" : "Refresh"} onClick={load} />
          {waiting !== undefined && <Button label="Hide" onClick={() => show()} />}
        </div>
      </header>
      {problem !== "" && <p class="gaps why" data-state="blocked">{problem}</p>}
      {records.length > 0 && (
        <List
          labelledBy="waiting"
          columns={columnsWith(opened, (it) => setOpened(it === opened ? undefined : it))}
          rows={records}
          keyOf={(it) => String(records.indexOf(it))}
          isCurrent={(it) => it === opened}
        />
      )}
      {waiting !== undefined && (
        <footer class="muted">
          <p>
            The oldest {plural(records.length, "record")} at{" "}
            <Time at={readAt} precision="seconds" />
          </p>
        </footer>
      )}
    </section>
  );
}

function columnsWith(
  opened: WaitingRecord | undefined,
  toggle: (record: WaitingRecord) => void,
): Column<WaitingRecord>[] {
  return [
    {
      title: "Record",
      cell: (it) => (
        <button
          type="button"
          class="open"
          aria-expanded={it === opened}
          onClick={() => toggle(it)}
        >
          {it.record.source_id}/{it.record.partition} <span class="muted">{it.record.offset}</span>
        </button>
      ),
    },
    {
      title: "Since",
      isNumber: true,
      isMuted: true,
      cell: ({ since }) => <Time at={since} precision="seconds" />,
    },
    {
      title: "Payload",
      isWide: true,
      cell: (it) =>
        it === opened
          ? <Payload bytes={it.record.payload} />
          : <code class="cut">{textOf(it.record.payload)}</code>,
    },
  ];
}
