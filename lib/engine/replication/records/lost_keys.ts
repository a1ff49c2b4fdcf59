import type { RecordBuffer } from "../../buffer/mod.ts";
import {
  internalSourceOf,
  isInternalSource,
  publicSourceOf,
  type ReplicatedState,
} from "../../../cluster/state/mod.ts";
import type { RecordWriter } from "../../store/record_writer.ts";

/** The idempotency keys of a source whose records have left this node. */
export function finishedKeysOf(buffer: RecordBuffer, sourceId: string): Set<string> {
  const keys = new Set(buffer.source(sourceId).keys.keys());
  for (const { numbered } of buffer.source(internalSourceOf(sourceId)).partitions()) {
    for (const { run, from, to } of numbered.parts()) {
      for (const key of run.keys?.slice(from, to) ?? []) keys.delete(key);
    }
  }
  return keys;
}

/**
 * Forgets the idempotency keys of a source when records of it are listed as lost. No node knows which keys
 * these had, and a record that is sent again must not count as a duplicate.
 */
export class LostKeys {
  readonly #seen = new Set<string>();

  constructor(private readonly buffer: RecordBuffer, private readonly writer: RecordWriter) {}

  update({ removedNodes }: ReplicatedState): void {
    const listed = new Set<string>();
    for (const { sourceId: internalId, partitions } of removedNodes.lost.values()) {
      if (!isInternalSource(internalId)) continue;
      const name = `${removedNodes.removalCount} ${partitions.size} ${internalId}`;
      listed.add(name);
      if (this.#seen.has(name)) continue;
      const sourceId = publicSourceOf(internalId);
      const { keys } = this.buffer.source(sourceId);
      for (const key of finishedKeysOf(this.buffer, sourceId)) keys.delete(key);
      void this.writer.forgetStoredKeys(sourceId);
    }
    this.#seen.clear();
    for (const name of listed) this.#seen.add(name);
  }
}
