import { signal } from "@preact/signals";
import { COMMANDS } from "../../../../http/api/commands.ts";
import type { DeadLetter } from "../../../../http/api/contract.ts";
import { call } from "../../api/client.ts";
import { formatUnreachable } from "../../format.ts";
import type { Action } from "../../state/actions.ts";
import { setQuery } from "../../state/address.ts";
import { finishedCount } from "../../state/bulk.ts";
import { setDraft } from "../../state/drafts.ts";

/** The last one that was replayed or discarded by itself. */
export const finishedLetter = signal<DeadLetter | undefined>(undefined);

/** Of its corrected payload. */
export function draftNameOf({ id, pipeline_id, stage_id }: DeadLetter): string {
  return `payload of ${pipeline_id} ${stage_id} ${id}`;
}

/** With `corrected`, the record is delivered with another payload. */
export function replayAction(letter: DeadLetter, corrected: string | undefined): Action {
  const { id, pipeline_id, stage_id } = letter;
  const selection = { pipeline_id, stage_id, ids: [id] };
  return {
    title: `Replay ${id}?`,
    text: `It is delivered to ${stage_id} again.`,
    button: "Replay",
    command: () => COMMANDS.replayDeadLetters(selection),
    run: async () => {
      const { replayed, unreachable_nodes } = await call(
        "POST /api/dead-letters/replay",
        corrected === undefined ? selection : {
          pipeline_id,
          stage_id,
          corrected: [{ id, payload: { encoding: "text", value: corrected } }],
        },
      );
      finish(letter, replayed, unreachable_nodes);
      if (replayed === 0) throw new Error(`${id} was replayed or discarded before`);
      if (isOfJob(letter)) {
        return `${id} is replayed by a run of ${pipeline_id}, and listed until then`;
      }
      return `${id} was sent to ${stage_id} again`;
    },
  };
}

export function discardAction(letter: DeadLetter): Action {
  const { id, pipeline_id, stage_id } = letter;
  const selection = { pipeline_id, stage_id, ids: [id] };
  return {
    title: `Discard ${id}?`,
    text: "It can't be replayed afterwards. The ledger keeps counting it as a dead letter.",
    button: "Discard 1 record",
    isRisk: true,
    command: () => COMMANDS.discardDeadLetters(selection),
    run: async () => {
      const { discarded, unreachable_nodes } = await call(
        "POST /api/dead-letters/discard",
        selection,
      );
      finish(letter, discarded, unreachable_nodes);
      return `${id} is discarded`;
    },
  };
}

/** The cluster keeps the dead letters of a job, so they name no node. */
function isOfJob({ node_id }: DeadLetter): boolean {
  return node_id === 0;
}

/** Opens the next one. Throws if the letter may be on a node that doesn't respond. */
function finish(letter: DeadLetter, count: number, unreachable: readonly number[]): void {
  if (count === 0 && unreachable.length > 0) throw new Error(formatUnreachable(unreachable));
  setDraft(draftNameOf(letter));
  finishedLetter.value = letter;
  finishedCount.value++;
  setQuery({ id: undefined }, { replace: true });
}
