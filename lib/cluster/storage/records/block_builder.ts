import { splitBytes, STORAGE_LIMITS } from "../../../base/mod.ts";
import { type Block, type BlockBuffer, payloadChecksum, positionOf } from "./block.ts";
import type { ItemPosition, PackedItems } from "./record_store.ts";

/** A block, ready to be written. */
export type BuiltBlock = {
  readonly block: Block;
  readonly heads: Uint8Array;
  readonly payload: readonly Uint8Array[];
};

/**
 * Packs items into blocks, in order. Small items share a block; a large item gets its own block,
 * with a payload split over several values.
 */
export class BlockBuilder {
  readonly #built: BuiltBlock[] = [];
  /** The payload of a large item, which does not fit into the buffer. */
  #large: Uint8Array | undefined;

  /** `nextBlockId` is the id of the first new block. */
  constructor(private nextBlockId: number, private readonly buffer: BlockBuffer) {
    buffer.clear();
  }

  /** Adds items and appends their positions to `positions`. */
  add(items: PackedItems, positions: ItemPosition[]): void {
    for (let i = 0; i < items.length; i++) positions.push(this.#addItem(items, i));
  }

  finish(): readonly BuiltBlock[] {
    this.#finishBlock();
    return this.#built;
  }

  #addItem(items: PackedItems, i: number): ItemPosition {
    const { buffer } = this;
    const headBytes = items.headBytes(i);
    const payloadBytes = items.payloadBytes(i);
    const isFull = buffer.payloadBytes + payloadBytes > STORAGE_LIMITS.valueBytes;
    if (isFull || !buffer.fits(headBytes)) this.#finishBlock();
    if (payloadBytes > STORAGE_LIMITS.valueBytes) this.#large = new Uint8Array(payloadBytes);
    const { items: index, payloadBytes: from } = buffer;
    const payload = this.#large ?? buffer.payload;
    items.copyPayload(i, payload, from);
    const bytes = payload.subarray(from, from + payloadBytes);
    const checksum = payloadChecksum(this.nextBlockId, index, bytes);
    const head = buffer.add(items.state, payloadBytes, checksum, headBytes);
    items.copyHead(i, buffer.heads, head);
    return positionOf(this.nextBlockId, index);
  }

  #finishBlock(): void {
    const { buffer } = this;
    if (buffer.items === 0) return;
    const payload = this.#large ?? buffer.payload.slice(0, buffer.payloadBytes);
    this.#large = undefined;
    const id = this.nextBlockId++;
    const parts = splitBytes(payload, STORAGE_LIMITS.valueBytes);
    const { bytes, block } = buffer.finish(id, parts.length);
    this.#built.push({ block, heads: bytes, payload: parts });
  }
}
