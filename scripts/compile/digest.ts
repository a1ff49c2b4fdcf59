import { createHash } from "node:crypto";
import { join } from "@std/path";

export const CHECKSUMS = "SHA256SUMS";

/** SHA-256 of a file in hexadecimal. */
export async function sha256Of(path: string): Promise<string> {
  const hash = createHash("sha256");
  using file = await Deno.open(path);
  for await (const chunk of file.readable) hash.update(chunk);
  return hash.digest("hex");
}

/** Writes `SHA256SUMS` for files in `folder`, as `sha256sum` would. Returns its path. */
export async function writeChecksums(folder: string, names: readonly string[]): Promise<string> {
  const lines: string[] = [];
  for (const name of names) lines.push(`${await sha256Of(join(folder, name))}  ${name}\n`);
  const path = join(folder, CHECKSUMS);
  await Deno.writeTextFile(path, lines.join(""));
  return path;
}
