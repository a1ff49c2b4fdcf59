import { type Block, blockIdOf, positionOf } from "./block.ts";
import type { RecordWrite } from "./record_store.ts";

/** The states that blocks have after the writes. Does not change the blocks. */
export function changedStates(
  blocks: ReadonlyMap<number, Block>,
  writes: readonly RecordWrite[],
): Map<Block, Uint32Array> {
  const after = new Map<Block, Uint32Array>();
  for (const { position, count = 1, state } of writes.flatMap((it) => it.stateChanges ?? [])) {
    for (let id = blockIdOf(position); positionOf(id, 0) < position + count; id++) {
      const block = blocks.get(id);
      if (block === undefined) continue;
      const states = after.getOrInsertComputed(block, () => block.states.slice());
      const from = position - positionOf(id, 0);
      const to = Math.min(from + count, states.length);
      // A finished item stays finished.
      for (let i = Math.max(0, from); i < to; i++) if (states[i] !== 0) states[i] = state;
    }
  }
  return after;
}
