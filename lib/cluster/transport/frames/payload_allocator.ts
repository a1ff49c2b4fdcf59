/**
 * Copies payloads out of the read buffer, which a single stored payload would otherwise keep in
 * memory. One array per small payload would be expensive, so they share slabs. Payloads are usually
 * released in the order of arrival, so whole slabs become free.
 */
export class PayloadAllocator {
  readonly #slabBytes: number;
  #slab = new Uint8Array(0);
  #used = 0;

  constructor(slabBytes: number) {
    this.#slabBytes = slabBytes;
  }

  copy(view: Uint8Array): Uint8Array {
    const size = view.length;
    if (size * 4 > this.#slabBytes) return new Uint8Array(view);
    if (this.#used + size > this.#slab.length) {
      this.#slab = new Uint8Array(this.#slabBytes);
      this.#used = 0;
    }
    const place = this.#slab.subarray(this.#used, this.#used + size);
    place.set(view);
    this.#used += size;
    return place;
  }
}
