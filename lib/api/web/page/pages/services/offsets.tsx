import type { JSX } from "preact";
import { COMMANDS } from "../../../../http/api/commands.ts";
import type { PartitionOffset } from "../../../../http/api/contract.ts";
import { call } from "../../api/client.ts";
import { useLive } from "../../api/live.ts";
import { Time } from "../../components/basics.tsx";
import { Bones, type Column, List } from "../../components/list.tsx";
import { plural } from "../../format.ts";
import { type Action, ask } from "../../state/actions.ts";
import { canChange } from "../../state/session.ts";

const SHOWN = 200;

export function OffsetsPanel({ name }: { readonly name: string }): JSX.Element {
  const { data, error } = useLive("GET /api/offsets", { name: name || undefined, limit: SHOWN });
  return (
    <section class="panel" aria-labelledby="offsets">
      <header>
        <h2 id="offsets">Offsets</h2>
        <span class="muted">After a restart, a source continues behind its committed offset.</span>
      </header>
      {data === undefined
        ? error === undefined ? <Bones count={3} /> : <p class="body">{error}</p>
        : data.offsets.length === 0
        ? (
          <p class="body muted">
            {name === "" ? "No source has committed an offset." : `No offset matches “${name}”.`}
          </p>
        )
        : (
          <List
            labelledBy="offsets"
            columns={canChange.value ? [...COLUMNS, RESET] : COLUMNS}
            rows={data.offsets}
            keyOf={({ source_id: source, partition }) => `${source}/${partition}`}
          />
        )}
      {data?.next && <footer class="muted">The first {SHOWN} partitions.</footer>}
    </section>
  );
}

const COLUMNS: readonly Column<PartitionOffset>[] = [
  {
    title: "Partition",
    cell: ({ source_id: source, partition }) => <b>{source}/{partition}</b>,
  },
  {
    title: "Committed offset",
    label: "Committed offset",
    isNumber: true,
    cell: ({ offset }) => offset,
  },
  {
    title: "Committed at",
    label: "at",
    isNumber: true,
    cell: ({ committed_at: at }) => at !== null && <Time at={at} precision="seconds" />,
  },
  {
    title: "Owner",
    label: "Owner",
    isNumber: true,
    cell: ({ node_id: node }) => node !== null && `Node ${node}`,
  },
  {
    title: "Held by",
    label: "Held by",
    cell: ({ held_by: nodes }) => nodes.length > 0 && `Node ${nodes.join(", ")}`,
  },
];

const RESET: Column<PartitionOffset> = {
  title: "Change",
  isNumber: true,
  cell: (offset) => (
    <button
      type="button"
      class="btn risk"
      aria-label={`Reset the offset of ${offset.source_id}/${offset.partition}`}
      onClick={() => ask(resetAction(offset))}
    >
      Reset…
    </button>
  ),
};

function resetAction({ source_id, partition, offset }: PartitionOffset): Action {
  const name = `${source_id}/${partition}`;
  return {
    title: `Reset the offset of ${name}?`,
    text:
      "The source continues behind the record with this offset. With a lower one, records are " +
      "delivered again; with a higher one, those between are skipped.",
    fields: [{ label: `Offset, now ${offset}`, value: offset, pattern: "\\d{1,20}" }],
    button: `Reset ${name}`,
    isRisk: true,
    command: (to) => COMMANDS.resetOffset({ source_id, partition, to }),
    run: async (to) => {
      const { partitions } = await call("POST /api/offsets/{source_id}/reset", {
        source_id,
        partition,
        to,
      });
      const error = partitions.find((one) => one.error !== "")?.error;
      if (error !== undefined) throw new Error(error);
      return partitions.length === 0
        ? `The offset of ${name} is ${to} already`
        : `${plural(partitions.length, "offset")} of ${source_id} reset to ${to}`;
    },
  };
}
