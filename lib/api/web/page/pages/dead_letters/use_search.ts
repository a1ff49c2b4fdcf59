import { useEffect, useRef, useState } from "preact/hooks";
import type { DeadLetter, Input, Output, SearchCounts } from "../../../../http/api/contract.ts";
import { send } from "../../api/client.ts";
import { messageOf } from "../../api/errors.ts";
import { bulk, isBusy } from "../../state/bulk.ts";
import { addCounts, NO_COUNTS } from "../../state/search_counts.ts";
import { finishedLetter } from "./actions.ts";
import { isAt } from "./selection.ts";

const ROUTE = "GET /api/dead-letters/search";

/** A search stops after so many further matches. */
const MATCHES = 100;

type Found = {
  /** Of the input that was searched. */
  readonly key?: string;
  readonly state: "running" | "stopped" | "finished";
  readonly letters: readonly DeadLetter[];
  readonly counts: SearchCounts;
  readonly unreachable: readonly number[];
  readonly after?: string | undefined;
  readonly error?: string | undefined;
};

export type Search = Found & {
  readonly cancel: () => void;
  readonly resume: () => void;
  readonly restart: () => void;
};

const START: Found = { state: "running", letters: [], counts: NO_COUNTS, unreachable: [] };

/** Searches dead letters part by part. Undefined without `input`. */
export function useSearch(input: Input<typeof ROUTE> | undefined): Search | undefined {
  const [found, setFound] = useState(START);
  const key = JSON.stringify(input);
  const running = useRef<AbortController>(undefined);
  const cancel = () => running.current?.abort();
  const run = async ({ after, letters: { length } }: Found) => {
    cancel();
    if (input === undefined) return;
    const controller = running.current = new AbortController();
    const update = (change: (found: Found) => Partial<Found>) => {
      if (running.current === controller) setFound((found) => ({ ...found, ...change(found) }));
    };
    update(() => ({ state: "running", error: undefined }));
    try {
      for (const enough = length + MATCHES; length < enough;) {
        const response = await send(ROUTE, { ...input, after }, controller.signal);
        const part: Output<typeof ROUTE> = await response.json();
        update(({ letters, counts, unreachable }) => ({
          letters: [...letters, ...part.dead_letters],
          counts: addCounts(counts, part.search),
          unreachable: [...new Set([...unreachable, ...part.unreachable_nodes])],
          after: part.next ?? undefined,
        }));
        if (part.next === null) return update(() => ({ state: "finished" }));
        [after, length] = [part.next, length + part.dead_letters.length];
      }
    } catch (error) {
      if (!controller.signal.aborted) update(() => ({ error: messageOf(error) }));
    }
    update(() => ({ state: "stopped" }));
  };
  const restart = () => {
    setFound({ ...START, key });
    void run(START);
  };
  const isChanging = isBusy.value && bulk.value?.request.after !== undefined;
  useEffect(() => {
    if (!isChanging) restart();
    return cancel;
  }, [key, isChanging]);
  const finished = finishedLetter.value;
  useEffect(() => {
    const isLeft = (letter: DeadLetter) => finished === undefined || !isAt(letter, finished);
    setFound((found) => ({ ...found, letters: found.letters.filter(isLeft) }));
  }, [finished]);
  return input &&
    { ...found.key === key ? found : START, cancel, resume: () => void run(found), restart };
}
