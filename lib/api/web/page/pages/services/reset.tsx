import type { JSX } from "preact";
import { COMMANDS } from "../../../../http/api/commands.ts";
import { call } from "../../api/client.ts";
import type { Column } from "../../components/list.tsx";
import { type Action, ask } from "../../state/actions.ts";

/** The offset of a source, or that of a group for it. */
type Committed = {
  readonly group_id?: string;
  readonly source_id: string;
  readonly partition: number;
  readonly offset: string;
};

export const RESET: Column<Committed> = {
  title: "Change",
  isNumber: true,
  cell: (row): JSX.Element => (
    <button
      type="button"
      class="btn risk"
      aria-label={`Reset the offset of ${nameOf(row)}`}
      onClick={() => ask(resetAction(row))}
    >
      Reset…
    </button>
  ),
};

function nameOf({ group_id, source_id, partition }: Committed): string {
  return `${source_id}/${partition}${group_id === undefined ? "" : ` in ${group_id}`}`;
}

function resetAction(row: Committed): Action {
  const { group_id, source_id, partition, offset: from } = row;
  const subject = group_id === undefined ? "source" : "group";
  return {
    title: `Reset the offset of ${nameOf(row)}?`,
    text: `The ${subject} continues after the record with this offset. With a lower one, records ` +
      "are delivered again; with a higher one, those between are skipped. The offset must not change meanwhile, so first stop its reader or disable its pipeline.",
    fields: [{ label: `Offset, now ${from}`, value: from, pattern: "\\d{1,20}" }],
    button: "Reset offset",
    isRisk: true,
    command: (to) => COMMANDS.resetOffset({ group_id, source_id, partition, from, to }),
    run: async (to) => {
      const reset = { source_id, partition, from, to };
      const { partitions, message } = group_id === undefined
        ? await call("POST /api/offsets/{source_id}/reset", reset)
        : await call("POST /api/group-offsets/{group_id}/reset", { ...reset, group_id });
      if (partitions.some(({ error }) => error !== "")) throw new Error(message);
      return message;
    },
  };
}
