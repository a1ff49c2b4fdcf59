/** Shared empty array. */
export const NO_BYTES: Uint8Array = new Uint8Array(0);

export function concatBytes(parts: readonly Uint8Array[]): Uint8Array {
  const joined = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
  let at = 0;
  for (const part of parts) {
    joined.set(part, at);
    at += part.length;
  }
  return joined;
}

/** Like `concatBytes`, but a single part is not copied. */
export function joinBytes(parts: readonly Uint8Array[]): Uint8Array {
  const [first] = parts;
  return parts.length === 1 && first !== undefined ? first : concatBytes(parts);
}

/** Splits `bytes` into views of at most `size` bytes. */
export function splitBytes(bytes: Uint8Array, size: number): Uint8Array[] {
  const views: Uint8Array[] = [];
  for (let at = 0; at < bytes.length; at += size) {
    views.push(bytes.subarray(at, at + size));
  }
  return views;
}

export function equalBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}

/** Up to this length a loop is faster than `TypedArray.set`. */
const LOOP_BYTES = 48;

/** Copies `source[from, to)` to `target` at `at`. */
export function copyBytes(
  source: Uint8Array,
  from: number,
  to: number,
  target: Uint8Array,
  at: number,
): void {
  const length = to - from;
  if (length > LOOP_BYTES) target.set(source.subarray(from, to), at);
  else for (let i = 0; i < length; i++) target[at + i] = source[from + i] ?? 0;
}

/** Measured memory overhead of a `Uint8Array` with its own buffer. */
export const ARRAY_BYTES = 600;

export function dataViewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

/**
 * Frees the memory of bytes that have their buffer to themselves, and leaves them empty. V8 would let 64 MB of
 * unused buffers gather.
 */
export function freeBytes({ buffer, byteLength }: ArrayBufferView): void {
  if (byteLength > 0 && byteLength === buffer.byteLength) (buffer as ArrayBuffer).transfer(0);
}
