/** Replays and discards dead letters part by part, and waits for the outcome of a replay. */
import { computed, signal } from "@preact/signals";
import type { Input, Output } from "../../../http/api/contract.ts";
import { call } from "../api/client.ts";
import { messageOf } from "../api/errors.ts";
import { report } from "./actions.ts";

export type ChangeKind = "replay" | "discard";

export type Change = {
  readonly kind: ChangeKind;
  /** `after` is the mark of the dead letters, unless it names one by its id. */
  readonly request: Omit<Input<"POST /api/dead-letters/replay">, "where"> & {
    readonly where?: string | undefined;
  };
  readonly total: number;
};

type Result = Output<"POST /api/dead-letters/outcome">;
type Part = Result & { readonly next: string | null };

export type Bulk = Change & {
  readonly result?: Result;
  /** Whether the outcome was not known at once. */
  readonly isWaiting?: boolean;
  readonly error?: string;
};

/** As that of the commands: the node takes a replay for blocked after a number of polls. */
const POLL_MS = 500;

/** It goes on while other pages are shown. */
export const bulk = signal<Bulk | undefined>(undefined);

export const isBusy = computed(() => bulk.value !== undefined && bulk.value.error === undefined);

/** Counts the parts that were replayed or discarded, so that lists are loaded again. */
export const finishedCount = signal(0);

let isCancelled = false;

export function cancelBulk(): void {
  isCancelled = true;
}

/** Resolves once a dead letter has changed, and reports the result later. Throws if none has. */
export async function startChange(change: Change, command: string): Promise<void> {
  if (isBusy.value) throw new Error("another replay or discard has not ended");
  isCancelled = false;
  bulk.value = change;
  try {
    let part = await sendPart(change);
    while (part.tally.count === 0 && part.next !== null) part = await sendPart(change, part);
    if (part.tally.count === 0) throw new Error(part.message);
    void finish(change, part, command);
  } catch (error) {
    bulk.value = undefined;
    finishedCount.value++;
    throw error;
  }
}

async function finish(change: Change, first: Part, command: string): Promise<void> {
  let part = first;
  const show = (state: Partial<Bulk>): void =>
    void (bulk.value = { ...change, result: part, ...state });
  try {
    while (part.next !== null && !isCancelled) {
      show({});
      finishedCount.value++;
      part = await sendPart(change, part);
    }
    const { pipeline_id } = change.request;
    for (let polls = 0; part.tally.state === "requeued" && !isCancelled; polls++) {
      show({ isWaiting: polls > 1 });
      if (polls > 0) await new Promise((resolve) => setTimeout(resolve, POLL_MS));
      const outcome = await call("POST /api/dead-letters/outcome", {
        pipeline_id,
        tally: part.tally,
      });
      part = { ...part, ...outcome };
    }
    bulk.value = undefined;
    report(part.message + (part.next === null ? "" : "; the others are kept"), command);
  } catch (error) {
    show({ error: messageOf(error) });
  }
  finishedCount.value++;
}

function sendPart({ kind, request }: Change, previous?: Part): Promise<Part> {
  const { where, ...selection } = request;
  const part = { ...selection, after: previous?.next ?? request.after, tally: previous?.tally };
  return where === undefined
    ? call(`POST /api/dead-letters/${kind}`, part)
    : call(`POST /api/dead-letters/${kind}-matching`, { ...part, where });
}
