import { messageOf, type NodeId, TAP_LIMITS, type Timers } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import { encodeMissingNode } from "../taps/tap_event.ts";

export type TapNodesOptions = {
  readonly signal: AbortSignal;
  readonly timers: Timers;
  readonly nodeIds: () => Promise<readonly NodeId[]>;
  /** Returns the next events of a node; none after a while. */
  readonly read: (id: NodeId) => Promise<readonly Uint8Array[]>;
};

type Reading = { readonly id: NodeId; readonly events: readonly Uint8Array[] };

/** Reads the taps of all nodes. No node holds up another, and nodes may come and go. */
export async function* tapNodes(options: TapNodesOptions): AsyncGenerator<Uint8Array> {
  const { signal, timers, nodeIds, read } = options;
  const readings = new Map<NodeId, Promise<Reading>>();
  const missing = new Set<NodeId>();

  const readNode = async (id: NodeId): Promise<Reading> => {
    try {
      const events = await read(id);
      missing.delete(id);
      return { id, events };
    } catch (error) {
      if (missing.has(id)) {
        await sleep(timers, TAP_LIMITS.waitMs);
        return { id, events: [] };
      }
      missing.add(id);
      const message = messageOf(error);
      return { id, events: [encodeMissingNode(id, message)] };
    }
  };

  while (!signal.aborted) {
    for (const id of await nodeIds()) {
      if (!readings.has(id)) readings.set(id, readNode(id));
    }
    const { id, events } = await Promise.race(readings.values());
    readings.delete(id);
    yield* events;
  }
}
