/** Deno allocates 64 KiB for each datagram. Left to the garbage collector, they triple the cost of receiving. */

const ALLOCATED_BYTES = 65_536;

/** Frees the memory of a received datagram, which is empty afterwards. */
export function freeDatagram({ buffer }: Uint8Array): void {
  if (buffer instanceof ArrayBuffer && buffer.byteLength === ALLOCATED_BYTES) buffer.transfer(0);
}
