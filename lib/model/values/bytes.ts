/** Bytes and UUIDs as text, and integers as bytes. */

const UUID = /^[\da-f]{8}(-[\da-f]{4}){4}[\da-f]{8}$/i;

/** From hex as PostgreSQL writes it, or from base64 in either alphabet. */
export function parseBytes(text: string): Uint8Array | undefined {
  try {
    if (text.startsWith("\\x")) return Uint8Array.fromHex(text.slice(2));
    if (/\s/.test(text)) return undefined;
    const alphabet = /[-_]/.test(text) ? "base64url" : "base64";
    const padded = text.padEnd(4 * Math.ceil(text.length / 4), "=");
    return Uint8Array.fromBase64(padded, { alphabet, lastChunkHandling: "strict" });
  } catch {
    return undefined;
  }
}

/** Whether the JSON is a string such as `\x00ff`. */
export function isHexText(json: string): boolean {
  return json.length % 2 === 1 && /^"\\\\x[\da-f]*"$/.test(json);
}

export function bytesText(bytes: Uint8Array, encoding: "base64" | "hex" = "base64"): string {
  return encoding === "hex" ? `"\\\\x${bytes.toHex()}"` : `"${bytes.toBase64()}"`;
}

export function parseUuid(text: string): Uint8Array | undefined {
  return UUID.test(text) ? Uint8Array.fromHex(text.replaceAll("-", "")) : undefined;
}

export function uuidText(bytes: Uint8Array): string {
  return `"${bytes.toHex().replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-")}"`;
}

/** From big-endian two's complement. */
export function integerOfBytes(bytes: Uint8Array): bigint {
  return BigInt.asIntN(8 * bytes.length, BigInt(`0x0${bytes.toHex()}`));
}

/** To big-endian two's complement; as few bytes as possible by default. Undefined if it does not fit. */
export function bytesOfInteger(value: bigint, size?: number): Uint8Array | undefined {
  const needed = Math.floor((value < 0 ? ~value : value).toString(2).length / 8) + 1;
  if (needed > (size ?? needed)) return undefined;
  const digits = 2 * (size ?? needed);
  return Uint8Array.fromHex(BigInt.asUintN(4 * digits, value).toString(16).padStart(digits, "0"));
}
