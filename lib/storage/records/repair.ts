import { STORAGE_LIMITS } from "../../base/mod.ts";
import { KvBatch } from "../files/kv_batch.ts";
import { type Block, damagedError, decodeHeads, encodeStates } from "./block.ts";
import { putDeadLetter } from "./dead_letter_table.ts";
import { discardJournal } from "./journal.ts";
import { KEYS } from "./keys.ts";
import type { NewDeadLetter } from "./record_store.ts";
import { deleteBlock, deleteOrphanedPayloads, putNote, putNumber, valuesUnder } from "./values.ts";

/** All acknowledged data, as kept in memory. */
export type AcknowledgedRecords = {
  readonly blocks: ReadonlyMap<number, Block>;
  /** Blocks that a failed write may have finished and deleted. */
  readonly uncertainBlocks: ReadonlySet<number>;
  /** Dead letters that it may have stored. */
  readonly uncertainDeadLetters: readonly NewDeadLetter[];
  readonly notes: ReadonlyMap<string, Uint8Array>;
  readonly nextBlockId: number;
  readonly writeCount: number;
};

/** Number of values written and deleted to check that the database can be written. */
const PROBE_VALUES = 10;

/**
 * Restores the database to the acknowledged data. Returns the ids of uncertain blocks that are in
 * fact finished. Throws FatalError if any other block is missing, or the database's error if it
 * cannot be written yet.
 */
export async function repairRecords(
  kv: Deno.Kv,
  acknowledged: AcknowledgedRecords,
): Promise<number[]> {
  await writeProbe(kv);
  const batch = new KvBatch(kv);
  await discardJournal(kv, batch);
  const finished = await repairBlocks(kv, batch, acknowledged);
  await repairNotes(kv, batch, acknowledged.notes);
  const deadLetters = acknowledged.uncertainDeadLetters.flatMap(putDeadLetter);
  await batch.addEach(deadLetters.toReversed().map(({ key }) => ({ key })));
  await batch.addTogether([
    putNumber("next", acknowledged.nextBlockId),
    putNumber("writes", acknowledged.writeCount),
  ]);
  await batch.commit();
  return finished;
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

async function repairBlocks(
  kv: Deno.Kv,
  batch: KvBatch,
  { blocks, uncertainBlocks, nextBlockId }: AcknowledgedRecords,
): Promise<number[]> {
  const stored = new Set<number>();
  for await (const { key, value } of valuesUnder(kv, "heads")) {
    const id = Number(key[1]);
    const { block } = decodeHeads(id, value);
    const known = blocks.get(id);
    if (known === undefined) await batch.addTogether(deleteBlock(block));
    else if (block.headsChecksum === known.headsChecksum) stored.add(id);
    else throw damagedError(`block ${id} differs from what was written`);
  }
  const finished: number[] = [];
  for (const { id, states } of blocks.values()) {
    if (stored.has(id)) {
      const bytes = encodeStates(id, states);
      await batch.reserve(1, bytes.length);
      batch.set(KEYS.states(id), bytes, bytes.length);
    } else if (uncertainBlocks.has(id)) finished.push(id);
    else throw damagedError(`block ${id} is missing`);
  }
  await deleteOrphanedPayloads(kv, batch, nextBlockId);
  return finished;
}

async function repairNotes(
  kv: Deno.Kv,
  batch: KvBatch,
  notes: ReadonlyMap<string, Uint8Array>,
): Promise<void> {
  for await (const { key } of valuesUnder(kv, "note")) {
    const name = String(key[1]);
    if (!notes.has(name)) await batch.addEach([{ key }]);
  }
  await batch.addEach(Array.from(notes, ([key, value]) => putNote({ key, value })));
}
