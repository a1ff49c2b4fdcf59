import { crc32 } from "node:zlib";
import { concatBytes, dataViewOf, splitBytes, STORAGE_LIMITS } from "../../../base/mod.ts";
import type { KvMutation } from "../files/kv_batch.ts";
import { addChecksum, verifyChecksum } from "./block.ts";
import { originOfCopy } from "./copied_letters.ts";
import { KEYS } from "./keys.ts";
import type {
  DeadLetterCount,
  DeadLetterKey,
  DeadLetterQuery,
  NewDeadLetter,
  RecordWrite,
  StoredDeadLetter,
} from "./record_store.ts";

/** Number of payload values, checksum and length of the payload (4 bytes each); then `info`. */
const HEADER_BYTES = 12;

/** The limit of Deno KV. */
const LIST_BATCH = 500;

/** A dead letter's pipeline and stage, and its size. */
export type DeadLetterSize = Pick<DeadLetterKey, "pipelineId" | "stageId"> & {
  readonly bytes: number;
};

/** The dead letters in the records database. Only their number and size are in memory. */
export class DeadLetterTable {
  /** By pipeline and stage. */
  readonly #counts = new Map<string, Map<string, DeadLetterCount>>();
  #lastPosition = 0;
  /** Of payloads and infos, without copies. */
  bytes = 0;

  nextPosition(after: number): number {
    return this.#lastPosition = Math.max(this.#lastPosition, after) + 1;
  }

  counts(pipelineId?: string): DeadLetterCount[] {
    if (pipelineId !== undefined) return [...this.#counts.get(pipelineId)?.values() ?? []];
    return [...this.#counts.values()].flatMap((stages) => [...stages.values()]);
  }

  /** Counts the stored dead letters. */
  async recover(
    kv: Deno.Kv,
    visit: (key: DeadLetterKey, info: Uint8Array) => void,
  ): Promise<void> {
    this.#counts.clear();
    this.bytes = 0;
    for await (const { key, value } of kv.list({ prefix: ["dead"] }, { batchSize: 500 })) {
      const [, pipelineId, stageId, position] = key.map(String);
      const id = { pipelineId: pipelineId!, stageId: stageId!, position: Number(position) };
      const { info, bytes } = decodeDeadLetter(id, value);
      this.add({ ...id, bytes }, 1);
      this.#lastPosition = Math.max(this.#lastPosition, id.position);
      visit(id, info);
    }
  }

  /** Counts a stored dead letter, or with `sign` -1 a deleted one. */
  add({ pipelineId, stageId, bytes }: DeadLetterSize, sign: 1 | -1): void {
    if (originOfCopy(pipelineId) === undefined) this.bytes += sign * bytes;
    const stages = this.#counts.get(pipelineId) ?? new Map<string, DeadLetterCount>();
    const count = (stages.get(stageId)?.count ?? 0) + sign;
    if (count > 0) stages.set(stageId, { pipelineId, stageId, count });
    else stages.delete(stageId);
    if (stages.size > 0) this.#counts.set(pipelineId, stages);
    else this.#counts.delete(pipelineId);
  }

  async list(kv: Deno.Kv, query: DeadLetterQuery): Promise<StoredDeadLetter[]> {
    const { pipelineId, limit, maxBytes = Infinity } = query;
    const heads: (ReturnType<typeof decodeDeadLetter> & { readonly key: DeadLetterKey })[] = [];
    let bytes = 0;
    const entries = kv.list(toSelector(query), { batchSize: Math.min(limit, LIST_BATCH) });
    for await (const { key: [, , stage, at], value } of entries) {
      const key = { pipelineId, stageId: String(stage), position: Number(at) };
      const head = decodeDeadLetter(key, value);
      bytes += head.bytes;
      if (heads.push({ key, ...head }) === limit || bytes >= maxBytes) break;
    }
    const [first, last] = [heads[0], heads.at(-1)];
    if (first === undefined || last === undefined) return [];
    // One read for all payloads: a read costs much more than a value.
    const start = KEYS.deadPayload(first.key, 0);
    const end = KEYS.deadPayload(last.key, last.parts + 1);
    const values = await Array.fromAsync(
      kv.list<Uint8Array>({ start, end }, { batchSize: LIST_BATCH }),
    );
    const payloads = Map.groupBy(
      values,
      ({ key: [, , stage, at] }) => `${String(at)} ${String(stage)}`,
    );
    const found: StoredDeadLetter[] = [];
    for (const { key, parts, checksum, info } of heads) {
      const pieces = payloads.get(`${key.position} ${key.stageId}`)?.slice(0, parts) ?? [];
      const payload = concatBytes(pieces.map(({ value }) => value));
      const isIntact = crc32(payload) === checksum;
      // A write has removed it since the list was read. A short list would mean that none follow.
      if (!isIntact && (await kv.get(KEYS.dead(key))).value === null) {
        return await this.list(kv, query);
      }
      found.push({ ...key, info, payload: isIntact ? payload : undefined });
    }
    return found;
  }
}

export function putDeadLetter(item: NewDeadLetter): KvMutation[] {
  const { info, payload } = item;
  const parts = splitBytes(payload, STORAGE_LIMITS.valueBytes);
  const header = new Uint8Array(HEADER_BYTES);
  const view = new DataView(header.buffer);
  view.setUint32(0, parts.length);
  view.setUint32(4, crc32(payload));
  view.setUint32(8, payload.length);
  return [
    ...parts.map((value, i) => ({ key: KEYS.deadPayload(item, i), value })),
    { key: KEYS.dead(item), value: addChecksum(checksumName(item), concatBytes([header, info])) },
  ];
}

/** The dead letters that these writes add, without those that a later one of them removes. */
export function findAdditions(writes: readonly RecordWrite[]): NewDeadLetter[] {
  const added = new Map<string, NewDeadLetter>();
  for (const { deadLetters = [], removedDeadLetters = [] } of writes) {
    for (const key of removedDeadLetters) added.delete(checksumName(key));
    for (const letter of deadLetters) added.set(checksumName(letter), letter);
  }
  return [...added.values()];
}

/** A stored dead letter, and how to delete it. */
export type DeadLetterRemoval = DeadLetterSize & { readonly mutations: readonly KvMutation[] };

/**
 * Leaves out dead letters that do not exist. `known` keeps what was found: a write that was reported as
 * failed can have deleted a dead letter that is still counted.
 */
export async function findRemovals(
  kv: Deno.Kv,
  keys: readonly DeadLetterKey[],
  known: Map<string, DeadLetterRemoval>,
): Promise<DeadLetterRemoval[]> {
  const removals = new Set<DeadLetterRemoval>();
  for (const key of keys) {
    const name = checksumName(key);
    const removal = known.get(name) ?? await findRemoval(kv, key);
    if (removal === undefined) continue;
    known.set(name, removal);
    removals.add(removal);
  }
  return [...removals];
}

async function findRemoval(
  kv: Deno.Kv,
  key: DeadLetterKey,
): Promise<DeadLetterRemoval | undefined> {
  const { value } = await kv.get(KEYS.dead(key));
  if (value === null) return undefined;
  const { parts, bytes } = decodeDeadLetter(key, value);
  const payloads = Array.from({ length: parts }, (_, part) => KEYS.deadPayload(key, part));
  return { ...key, bytes, mutations: [KEYS.dead(key), ...payloads].map((key) => ({ key })) };
}

function toSelector({ pipelineId, stageId, after }: DeadLetterQuery): Deno.KvListSelector {
  const prefix = stageId === undefined ? ["dead", pipelineId] : ["dead", pipelineId, stageId];
  if (after === undefined) return { prefix };
  // The start is inclusive, and positions are integers.
  return { prefix, start: ["dead", pipelineId, after.stageId, after.position + 1] };
}

function decodeDeadLetter(key: DeadLetterKey, value: unknown) {
  const bytes = verifyChecksum(checksumName(key), value);
  const view = dataViewOf(bytes);
  const info = bytes.subarray(HEADER_BYTES);
  return {
    parts: view.getUint32(0),
    checksum: view.getUint32(4),
    bytes: view.getUint32(8) + info.length,
    info,
  };
}

function checksumName({ pipelineId, stageId, position }: DeadLetterKey): string {
  return JSON.stringify([pipelineId, stageId, position]);
}
