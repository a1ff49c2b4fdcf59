import type { JSX } from "preact";
import type { Pipeline } from "../../../../http/api/contract.ts";
import { Badge, type State } from "../../components/basics.tsx";
import { formatCount, plural } from "../../format.ts";
import { addressOf } from "../../state/address.ts";

type Part = { readonly name: string; readonly state: State; readonly count: number };

/** What became of all accepted records. */
export function LedgerPanel({ pipeline }: { readonly pipeline: Pipeline }): JSX.Element {
  const { ledger, lost, id, dead_letters: deadLetters } = pipeline;
  const parts: Part[] = [
    { name: "Delivered", state: "flowing", count: ledger.delivered },
    { name: "Filtered", state: "off", count: ledger.filtered },
    { name: "Dead letters", state: "dead", count: ledger.dead },
    { name: "Waiting", state: "held", count: ledger.waiting },
  ];
  const difference = ledger.accepted - parts.reduce((sum, part) => sum + part.count, 0);
  const absent = new Set([...pipeline.unreachable_nodes, ...pipeline.held_by]);
  const gaps = [
    ...(absent.size > 0 ? [`what waits on node ${[...absent].join(", ")}`] : []),
    ...(lost.length > 0 ? ["what was lost with a removed node"] : []),
  ];
  return (
    <section class="panel" aria-labelledby="ledger">
      <header>
        <h2 id="ledger">Ledger</h2>
        <span class="muted">
          {gaps.length > 0
            ? `Not counted: ${gaps.join(", and ")}.`
            : `Every accepted record, counted once.${difference === 0 ? " It adds up." : ""}`}
        </span>
        {pipeline.on_one_disk > 0 && (
          <Badge state="held">{formatCount(pipeline.on_one_disk)} on one disk only</Badge>
        )}
        {difference !== 0 && <Badge state="blocked">Off by {formatCount(difference)}</Badge>}
        <span class="push muted">
          {lost.length === 0 ? "Lost 0" : `Lost: parts of ${plural(lost.length, "partition")}`}
          {pipeline.vanished_inputs > 0 && "; unread input has vanished"}
        </span>
      </header>
      <div class="body">
        <div aria-hidden="true">
          <div class="bar">
            <i style={{ flex: 1 }} />
          </div>
          <div class="bar">
            {parts.filter(({ count }) => count > 0).map(({ name, state, count }) => (
              <i key={name} data-state={state} style={{ flex: count }} />
            ))}
          </div>
        </div>
        <dl class="sum">
          <div>
            <dt>Accepted</dt>
            <dd>{formatCount(ledger.accepted)}</dd>
          </div>
          {parts.map(({ name, state, count }, i) => (
            <div key={name} data-op={i === 0 ? "=" : "+"}>
              <dt class="key" data-state={state}>
                {state === "dead" && deadLetters > 0
                  ? <a href={addressOf(["dead-letters"], { pipeline: id })}>{name}</a>
                  : name}
              </dt>
              <dd>{formatCount(count)}</dd>
            </div>
          ))}
        </dl>
      </div>
    </section>
  );
}
