/** Digests of an output file, by which the programs of a job are compared. */
import { createHash } from "node:crypto";

export type OutputDigest = {
  readonly ofBytes: string;
  /** Ignores the notation of values, and the order of fields and lines. Bento changes all three. */
  readonly ofValues: string;
};

export async function digestOutput(path: string): Promise<OutputDigest> {
  const bytes = createHash("sha256");
  const decoder = new TextDecoder();
  // The input repeats its records, so few distinct lines need to be parsed.
  const lineCounts = new Map<string, number>();
  let rest = "";
  for await (const chunk of (await Deno.open(path)).readable) {
    bytes.update(chunk);
    const lines = (rest + decoder.decode(chunk, { stream: true })).split("\n");
    rest = lines.pop() ?? "";
    for (const line of lines) addCount(lineCounts, line, 1);
  }
  if (rest !== "") throw new Error(`${path} does not end with a line break`);
  return { ofBytes: bytes.digest("hex"), ofValues: digestValues(lineCounts) };
}

function digestValues(lineCounts: ReadonlyMap<string, number>): string {
  const valueCounts = new Map<string, number>();
  for (const [line, count] of lineCounts) {
    addCount(valueCounts, JSON.stringify(JSON.parse(line, sortFields)), count);
  }
  const entries = Array.from(valueCounts, ([value, count]) => `${count} ${value}`);
  return createHash("sha256").update(entries.sort().join("\n")).digest("hex");
}

function addCount(counts: Map<string, number>, key: string, count: number): void {
  counts.set(key, (counts.get(key) ?? 0) + count);
}

function sortFields(_name: string, value: unknown): unknown {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => a < b ? -1 : 1));
}
