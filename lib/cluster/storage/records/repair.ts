import { equalBytes, STORAGE_LIMITS } from "../../../base/mod.ts";
import { KvBatch, type KvMutation } from "../files/kv_batch.ts";
import { type Block, damagedError, decodeHeads, encodeStates } from "./block.ts";
import { completeJournal } from "./journal.ts";
import { KEYS } from "./keys.ts";
import {
  deleteBlock,
  deleteOrphanedPayloads,
  getNumber,
  putNote,
  putNumber,
  valuesUnder,
} from "./values.ts";

/** All acknowledged data, as kept in memory. */
export type AcknowledgedRecords = {
  readonly blocks: ReadonlyMap<number, Block>;
  /** Blocks that a failed write may have finished and deleted. */
  readonly uncertainBlocks: ReadonlySet<number>;
  readonly notes: ReadonlyMap<string, Uint8Array>;
  readonly nextBlockId: number;
};

export type RepairPlan = {
  /** Restores the acknowledged blocks and notes, if it is committed atomically. */
  readonly undo: readonly KvMutation[];
  /** Uncertain blocks that are in fact deleted. */
  readonly finished: readonly number[];
  /** Beyond the blocks of the failed write, whose payloads must stay until `undo` is committed. */
  readonly nextBlockId: number;
};

/** Number of values written and deleted to check that the database can be written. */
const PROBE_VALUES = 10;

/**
 * Leaves all or nothing of a failed write in the database, and compares that with the acknowledged data.
 * Throws FatalError if a block is missing, or the database's error if it cannot be written yet.
 */
export async function planRepair(
  kv: Deno.Kv,
  acknowledged: AcknowledgedRecords,
): Promise<RepairPlan> {
  await writeProbe(kv);
  await completeJournal(kv);
  const nextBlockId = Math.max(acknowledged.nextBlockId, await getNumber(kv, "next", 0));
  const batch = new KvBatch(kv);
  await deleteOrphanedPayloads(kv, batch, nextBlockId);
  await batch.commit();
  const { undo, finished } = await compareBlocks(kv, acknowledged);
  const notes = await compareNotes(kv, acknowledged.notes);
  return { undo: [...undo, ...notes, putNumber("next", nextBlockId)], finished, nextBlockId };
}

async function writeProbe(kv: Deno.Kv): Promise<void> {
  const batch = new KvBatch(kv);
  const value = new Uint8Array(STORAGE_LIMITS.valueBytes).fill(1);
  await batch.reserve(PROBE_VALUES, PROBE_VALUES * value.length);
  for (let i = 0; i < PROBE_VALUES; i++) batch.set(KEYS.probe(i), value, value.length);
  await batch.commit();
  for (let i = 0; i < PROBE_VALUES; i++) batch.delete(KEYS.probe(i));
  await batch.commit();
}

async function compareBlocks(
  kv: Deno.Kv,
  { blocks, uncertainBlocks }: AcknowledgedRecords,
): Promise<Pick<RepairPlan, "undo" | "finished">> {
  const changedStates = new Map<number, Uint8Array>();
  for await (const { key, value } of valuesUnder(kv, "states")) {
    changedStates.set(Number(key[1]), value);
  }
  const undo: KvMutation[] = [];
  const missing = new Set(blocks.keys());
  for await (const { key, value } of valuesUnder(kv, "heads")) {
    const id = Number(key[1]);
    const { block } = decodeHeads(id, value);
    const known = blocks.get(id);
    missing.delete(id);
    if (known === undefined) undo.push(...deleteBlock(block));
    else if (block.headsChecksum !== known.headsChecksum) {
      throw damagedError(`block ${id} differs from what was written`);
    } else {
      const states = encodeStates(id, known.states);
      const stored = changedStates.get(id) ?? encodeStates(id, block.states);
      if (!equalBytes(stored, states)) undo.push({ key: KEYS.states(id), value: states });
    }
  }
  for (const id of missing) {
    if (!uncertainBlocks.has(id)) throw damagedError(`block ${id} is missing`);
  }
  return { undo, finished: [...missing] };
}

async function compareNotes(
  kv: Deno.Kv,
  notes: ReadonlyMap<string, Uint8Array>,
): Promise<KvMutation[]> {
  const undo = new Map(Array.from(notes, ([key, value]) => [key, putNote({ key, value })]));
  for await (const { key, value } of valuesUnder(kv, "note")) {
    const name = String(key[1]);
    const known = undo.get(name)?.value;
    if (known === undefined) undo.set(name, { key });
    else if (equalBytes(known, value)) undo.delete(name);
  }
  return [...undo.values()];
}
