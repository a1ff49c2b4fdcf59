import { Buffer } from "node:buffer";
import { STEP_LIMITS } from "../../base/mod.ts";

/** On lines of its own: a key that is quoted in a record does not make the file a key. */
const PEM_KEY =
  /^(\xef\xbb\xbf)?[ \t]*-----BEGIN [A-Z\d ]*PRIVATE KEY( BLOCK)?-----\s*[\r\n][ \t]*([A-Za-z\d+/]{16}|[\w-]+: )/m;

/** A sequence that starts with a small version number: PKCS #1, #8 and #12, and SEC 1. */
// deno-lint-ignore no-control-regex
const DER_KEY = /^\x30([\x00-\x80]|\x81.|\x82..)\x02\x01[\x00\x01\x03][\x02\x04\x30]/s;

/**
 * Tells by the beginning of a regular file of `size` bytes, and further on if certificates come first. A sink
 * pays for each system call here with every write.
 */
export async function hasPrivateKey(path: string, size: number): Promise<boolean> {
  using file = await Deno.open(path);
  const head = await readOn(file, STEP_LIMITS.keySearchBytes, size);
  if (DER_KEY.test(head.toString("latin1", 0, 8))) return true;
  if (!head.includes("-----BEGIN ")) return false;
  const rest = await readOn(file, STEP_LIMITS.pemSearchBytes - head.length, Infinity);
  return PEM_KEY.test(Buffer.concat([head, rest]).toString("latin1"));
}

/** Up to `count` bytes. It does not read again to see the end if it has exactly `expected`. */
async function readOn(file: Deno.FsFile, count: number, expected: number): Promise<Buffer> {
  const bytes = Buffer.allocUnsafe(count);
  let length = 0;
  do {
    const read = await file.read(bytes.subarray(length));
    if (read === null) break;
    length += read;
  } while (length < count && length !== expected);
  return bytes.subarray(0, length);
}
