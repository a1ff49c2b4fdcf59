/**
 * Makes writes atomic that are larger than an atomic operation of Deno KV. They are first stored as a
 * journal, which recovery applies again if it is complete.
 */
import { decode, encode } from "@msgpack/msgpack";
import { concatBytes, FatalError, splitBytes, STORAGE_LIMITS } from "../../../base/mod.ts";
import { fitsInAtomic, KvBatch, type KvMutation } from "../files/kv_batch.ts";
import { addChecksum, withoutChecksum } from "./block.ts";
import { KEYS } from "./keys.ts";
import { valuesUnder } from "./values.ts";

const NAME = "journal";

/** Commits `batch` and then `mutations`. After a crash and `recoverJournal`, all of these or none are stored. */
export async function commitAtomically(
  batch: KvBatch,
  mutations: readonly KvMutation[],
): Promise<void> {
  if (fitsInAtomic(mutations)) await batch.addTogether(mutations);
  else {
    const bytes = addChecksum(NAME, encode(mutations, { ignoreUndefined: true }));
    const parts = splitBytes(bytes, STORAGE_LIMITS.valueBytes)
      .map((value, i) => ({ key: KEYS.journal(i), value }));
    await batch.addEach([...parts, ...mutations, ...deletionsOf(parts)]);
  }
  await batch.commit();
}

/** Completes the write that a crash has interrupted. Throws FatalError if that is not possible. */
export async function recoverJournal(kv: Deno.Kv): Promise<void> {
  try {
    await completeJournal(kv);
  } catch (error) {
    if (error instanceof FatalError) throw error;
    throw new FatalError(
      `cannot complete the last write of records: ${error}; free some disk space and start again`,
    );
  }
}

/** Applies the journal if it is complete, and deletes it. */
export async function completeJournal(kv: Deno.Kv): Promise<void> {
  const parts = await Array.fromAsync(valuesUnder(kv, NAME));
  // If a part is missing, the mutations were not begun, or they are complete.
  const bytes = withoutChecksum(NAME, concatBytes(parts.map(({ value }) => value)));
  const mutations = bytes === undefined ? [] : decode(bytes) as KvMutation[];
  const batch = new KvBatch(kv);
  await batch.addEach([...mutations, ...deletionsOf(parts)]);
  await batch.commit();
}

function deletionsOf(parts: readonly Pick<KvMutation, "key">[]): KvMutation[] {
  return parts.map(({ key }) => ({ key }));
}
