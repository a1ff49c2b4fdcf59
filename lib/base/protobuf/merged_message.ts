/**
 * A nested message whose field may occur several times. Protobuf merges the occurrences, which is the
 * same as decoding their concatenated bytes. Costs O(bytes), however many occurrences there are.
 */
export class MergedMessage {
  #bytes: Uint8Array | undefined;
  #length = 0;
  /** The buffer is a copy with spare capacity, not a view of the source. */
  #isCopy = false;

  add(part: Uint8Array): void {
    const length = this.#length + part.length;
    if (this.#bytes === undefined) this.#bytes = part;
    else {
      if (!this.#isCopy || length > this.#bytes.length) {
        const grown = new Uint8Array(2 * length);
        grown.set(this.#bytes.subarray(0, this.#length));
        this.#bytes = grown;
        this.#isCopy = true;
      }
      this.#bytes.set(part, this.#length);
    }
    this.#length = length;
  }

  /** A view of a single occurrence, or all of them joined; undefined if the field is absent. */
  get bytes(): Uint8Array | undefined {
    return this.#isCopy ? this.#bytes?.subarray(0, this.#length) : this.#bytes;
  }
}
