import assert from "node:assert/strict";
import { toExpression } from "./search_words.ts";

Deno.test("plain words are searched in payloads, and expressions stay as they are", () => {
  for (const words of ["4711", "Zoë Müller", "ada@example.com", "2026-01-02T03:04"]) {
    assert.equal(toExpression(words), `string(record.payload).contains("${words}")`);
  }
  for (const text of ["", "true", "record.json.paid", "record.json.id == 17", 'has(a) || "b"']) {
    assert.equal(toExpression(text), text);
  }
});
