/** Compares the documents in OpenSearch with the lines that the writers wrote. */
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import type { LogDocument } from "./log_store.ts";
import { SECRET } from "./runtimes.ts";
import { type Line, listWrittenLines } from "./writer.ts";

/** `writers` has the fields that name each writer. All of them must have ended. */
export function assertDocuments(
  documents: readonly LogDocument[],
  writers: ReadonlyMap<string, object>,
  fill: string,
): void {
  assert.ok(!JSON.stringify(documents).includes(SECRET), "a document has the environment");
  const byName = Map.groupBy(documents, ({ container }) => container.name);
  // The collector is the only other container.
  assert.deepEqual(new Set(byName.keys()), new Set(writers.keys()));
  for (const [name, own] of byName) {
    for (const { time, stream: _stream, message: _message, ...fields } of own) {
      assert.match(time, /^\d{4}-\d\d-\d\dT/);
      assert.deepEqual(fields, { host: Deno.hostname(), fields: null, ...writers.get(name) });
    }
    const end = own.find(({ message }) => message.startsWith("end ")) ?? assert.fail(name);
    const written = listWrittenLines(fill, Number(end.message.slice("end ".length)));
    assert.deepEqual({ [name]: findDifferences(written, own) }, { [name]: [] });
  }
}

function findDifferences(written: readonly Line[], stored: readonly Line[]): string[] {
  const expected = new Set(written.map(describeLine));
  const actual = Map.groupBy(stored, describeLine);
  return [...expected.union(actual)].flatMap((line) => {
    if (!expected.has(line)) return [`never written: ${line}`];
    const count = actual.get(line)?.length ?? 0;
    return count === 1 ? [] : [`stored ${count} times: ${line}`];
  });
}

function describeLine({ stream, message }: Line): string {
  const hash = createHash("sha256").update(message).digest("hex").slice(0, 12);
  return `${stream} ${message.slice(0, 20)} (${message.length} characters, ${hash})`;
}
