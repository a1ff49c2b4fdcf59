/** Each action names the dead letters that were shown: one by its id and time, many by their mark. */
import { signal } from "@preact/signals";
import { COMMANDS } from "../../../../http/api/commands.ts";
import type { DeadLetter, Output } from "../../../../http/api/contract.ts";
import { send } from "../../api/client.ts";
import { messageOf } from "../../api/errors.ts";
import { formatUnreachable, plural } from "../../format.ts";
import { type Action, ask } from "../../state/actions.ts";
import { type Change, type ChangeKind, startChange } from "../../state/bulk.ts";
import { correctionOf, setCorrection } from "./corrections.ts";
import type { Selection } from "./selection.ts";

const COUNT_ROUTE = "GET /api/dead-letters/count";

/** The last one that was replayed or discarded by itself. */
export const finishedLetter = signal<DeadLetter | undefined>(undefined);

/** With `corrected`, the record is delivered with another payload. */
export function replayAction(letter: DeadLetter, corrected: string | undefined): Action {
  const { id, stage_id } = letter;
  const selection = corrected === undefined
    ? { ids: [id] }
    : { corrected: [{ id, payload: { encoding: "text" as const, value: corrected } }] };
  return toAction(
    {
      title: `Replay ${id}?`,
      text: `It is delivered again${stage_id && ` to ${stage_id}`}.`,
      button: "Replay",
    },
    changeOf("replay", letter, selection),
    letter,
  );
}

export function discardAction(letter: DeadLetter): Action {
  const loss = correctionOf(letter) === undefined ? "" : " Your correction is lost.";
  const text =
    `It can't be replayed afterwards. The ledger keeps counting it as a dead letter.${loss}`;
  return toAction(
    { title: `Discard ${letter.id}?`, text, button: "Discard 1 record", isRisk: true },
    changeOf("discard", letter, { ids: [letter.id] }),
    letter,
  );
}

/** Counts the selected dead letters, and returns the action on exactly those. Throws if there is none. */
export async function prepareBulkAction(
  kind: ChangeKind,
  { pipeline = "", stage, reason, where }: Selection,
  signal: AbortSignal,
): Promise<Action> {
  const filter = { pipeline_id: pipeline, stage_id: stage, reason, where };
  const absent = new Set<number>();
  let total = 0;
  let part: Output<typeof COUNT_ROUTE> | undefined;
  do {
    const response = await send(COUNT_ROUTE, { ...filter, after: part?.next ?? undefined }, signal);
    part = await response.json() as Output<typeof COUNT_ROUTE>;
    total += part.count;
    for (const id of part.unreachable_nodes) absent.add(id);
  } while (part.next !== null);
  const gap = absent.size > 0 ? ` ${formatUnreachable([...absent])}: those there are kept.` : "";
  if (total === 0 || part.mark === null) {
    throw new Error(`No dead letter is left to ${kind}.${gap}`);
  }
  const isReplay = kind === "replay";
  const verb = isReplay ? "Replay" : "Discard";
  const effect = isReplay
    ? "They are delivered again to the stage where they failed. Those that fail again come back."
    : "They can't be replayed afterwards. The ledger keeps counting them as dead letters.";
  return toAction({
    title: `${verb} ${plural(total, "dead letter")} of ${pipeline}?`,
    text: `${effect} Records that fail from now on are kept.${gap}`,
    button: `${verb} ${plural(total, "record")}`,
    isRisk: !isReplay,
  }, { kind, request: { ...filter, after: part.mark }, total });
}

function changeOf(
  kind: ChangeKind,
  { pipeline_id, stage_id, failed_at }: DeadLetter,
  selection: Pick<Change["request"], "ids" | "corrected">,
): Change {
  return { kind, request: { pipeline_id, stage_id, failed_at, ...selection }, total: 1 };
}

/** If the node asks for `--force`, its warning becomes the next question. */
function toAction(
  question: Omit<Action, "command" | "run">,
  change: Change,
  letter?: DeadLetter,
): Action {
  const { kind, request } = change;
  const selection = { ...request, mark: request.after, ids: letter && [letter.id] };
  const command = request.corrected === undefined
    ? COMMANDS[`${kind}DeadLetters`](selection)
    : COMMANDS.replayCorrection(request);
  const run = async (): Promise<string> => {
    try {
      await startChange(change, command);
      if (letter !== undefined) setCorrection(finishedLetter.value = letter);
    } catch (error) {
      const text = messageOf(error);
      if (request.force || !text.includes("--force")) throw error;
      const title = question.title.replace(/\?$/, " anyway?");
      const forced = { ...change, request: { ...request, force: true } };
      ask(toAction({ title, text, button: "Replay with --force", isRisk: true }, forced, letter));
      // The dialog that has called this closes next. By then, the new one must have replaced it.
      await new Promise((resolve) => setTimeout(resolve));
    }
    return "";
  };
  return { ...question, command: () => command, run };
}
