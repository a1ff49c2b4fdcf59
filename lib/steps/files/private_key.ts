import { STEP_LIMITS } from "../../base/mod.ts";
import { OpenFile } from "./open_file.ts";

/** On lines of its own: a key that is quoted in a record does not make the file a key. */
const PEM_KEY =
  /^(\xef\xbb\xbf)?[ \t]*-----BEGIN [A-Z\d ]*PRIVATE KEY( BLOCK)?-----\s*[\r\n][ \t]*([A-Za-z\d+/]{16}|[\w-]+: )/m;

/** A sequence that starts with a small version number: PKCS #1, #8 and #12, and SEC 1. */
// deno-lint-ignore no-control-regex
const DER_KEY = /^\x30([\x00-\x80]|\x81.|\x82..)\x02\x01[\x00\x01\x03][\x02\x04\x30]/s;

/** Tells by the beginning of a regular file, and further on if certificates come first. */
export async function hasPrivateKey(path: string): Promise<boolean> {
  const file = await OpenFile.open(path);
  if (file === undefined) return false;
  try {
    const read = async (count: number) => (await file.read(0, count)).toString("latin1");
    const head = await read(STEP_LIMITS.keySearchBytes);
    if (DER_KEY.test(head)) return true;
    return head.includes("-----BEGIN ") && PEM_KEY.test(await read(STEP_LIMITS.pemSearchBytes));
  } finally {
    file.release();
  }
}
