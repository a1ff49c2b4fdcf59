import type { Pipeline } from "../../cluster/state/mod.ts";
import { History, type Reading } from "./history.ts";

export const MINUTE = 60_000;

export function pipeline(id: string, changes: Partial<Pipeline> = {}, enabled = true): Pipeline {
  const times = { createdAt: 0, updatedAt: 0 };
  const spec = { id, enabled } as Pipeline["spec"];
  return { spec, version: 1, modifiedRevision: 1, pauses: new Map(), ...times, ...changes };
}

export function reading(values: Partial<Reading>): Reading {
  const zeros = { accepted: 0, delivered: 0, filtered: 0, dead: 0 };
  return { ...zeros, backlog: 0, lagMs: 0, deadLetters: 0, blocks: [], ...values };
}

/** `hours` of traffic up to `end`, with a block in every twentieth minute. */
export function fullHistory(ids: readonly string[], end: number, hours: number): History {
  const history = new History(1);
  const start = end - hours * 60 * MINUTE;
  history.observe(ids.map((id) => pipeline(id, { createdAt: start })), start, true);
  for (let minute = 0; minute <= hours * 60; minute++) {
    const at = start + minute * MINUTE;
    const readings = ids.map((id) => {
      const message = minute % 20 === 19 ? `${id} ${minute} `.padEnd(2_000, "x") : undefined;
      const blocks = message === undefined ? [] : [{ stageId: "sink", message, at }];
      return [id, reading({ accepted: minute * 600, backlog: minute, blocks })] as const;
    });
    history.sample(new Map(readings), at, MINUTE);
  }
  return history;
}
