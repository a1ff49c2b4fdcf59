/** Reads and writes the values of the records database. */
import { DamagedDataError, dataViewOf, FatalError, STORAGE_LIMITS } from "../../../base/mod.ts";
import type { KvBatch, KvMutation } from "../files/kv_batch.ts";
import {
  addChecksum,
  type Block,
  damagedError,
  encodeStates,
  REFILL_ADVICE,
  verifyChecksum,
} from "./block.ts";
import type { BuiltBlock } from "./block_builder.ts";
import { KEYS } from "./keys.ts";
import type { NoteChange } from "./record_store.ts";

/** Payloads count only once the heads of their block are stored. */
export function putPayload({ block, payload }: BuiltBlock): KvMutation[] {
  return payload.map((value, part) => ({ key: KEYS.payload(block.id, part), value }));
}

export function putHeads(blocks: readonly BuiltBlock[]): KvMutation[] {
  const last = blocks.at(-1);
  if (last === undefined) return [];
  const heads = blocks.map(({ block, heads }) => ({ key: KEYS.heads(block.id), value: heads }));
  return [...heads, putNumber("next", last.block.id + 1)];
}

/** If all items are finished, deletes the whole block instead. */
export function putStates(block: Block, states: Uint32Array): KvMutation[] {
  if (isFinished(states)) return deleteBlock(block);
  return [{ key: KEYS.states(block.id), value: encodeStates(block.id, states) }];
}

export function deleteBlock({ id, parts }: Pick<Block, "id" | "parts">): KvMutation[] {
  const payloads = Array.from({ length: parts }, (_, part) => KEYS.payload(id, part));
  return [KEYS.heads(id), KEYS.states(id), ...payloads].map((key) => ({ key }));
}

export function putNote({ key, value }: NoteChange): KvMutation {
  return { key: KEYS.note(key), value: value && addChecksum(key, value) };
}

/**
 * Deletes payloads whose heads were not written before a crash. They belong to blocks from `next`
 * on.
 */
export async function deleteOrphanedPayloads(
  kv: Deno.Kv,
  batch: KvBatch,
  next: number,
): Promise<void> {
  const selector = { start: ["payload", next], end: ["payload", Infinity] };
  for await (const { key } of kv.list(selector, { batchSize: 10 })) {
    await batch.reserve(1, 0);
    batch.delete(key);
  }
}

export function isFinished(states: Uint32Array): boolean {
  return states.every((state) => state === 0);
}

type NumberName = "next" | "writes";

export function putNumber(name: NumberName, value: number): KvMutation {
  const bytes = new Uint8Array(8);
  new DataView(bytes.buffer).setFloat64(0, value);
  return { key: KEYS[name], value: addChecksum(name, bytes) };
}

/** Returns `defaultValue` if there is no such number. Throws FatalError if it is damaged. */
export async function getNumber(
  kv: Deno.Kv,
  name: NumberName,
  defaultValue: number,
): Promise<number> {
  const { value } = await kv.get(KEYS[name]).catch(throwUnreadable);
  if (value === null) return defaultValue;
  const bytes = verifyChecksum(name, value);
  return dataViewOf(bytes).getFloat64(0);
}

/** The values under `prefix`. Throws FatalError if one cannot be read or has the wrong type. */
export async function* valuesUnder(
  kv: Deno.Kv,
  prefix: string,
): AsyncGenerator<{ key: KvMutation["key"]; value: Uint8Array }> {
  const values = kv.list({ prefix: [prefix] }, { batchSize: STORAGE_LIMITS.listBatch });
  for (;;) {
    const { done, value: found } = await values.next().catch(throwUnreadable);
    if (done) return;
    if (!(found.value instanceof Uint8Array)) throw damagedError(JSON.stringify(found.key));
    yield { key: found.key as KvMutation["key"], value: found.value };
  }
}

export function throwUnreadable(error: unknown): never {
  if (error instanceof FatalError) throw error;
  throw new DamagedDataError(
    `cannot read the records database: ${error}; if it is damaged, ${REFILL_ADVICE}`,
  );
}
