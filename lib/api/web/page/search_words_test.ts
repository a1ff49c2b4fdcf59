import assert from "node:assert/strict";
import { toExpression } from "./search_words.ts";

const contains = (text: string): string =>
  `string(record.payload).lower().contains(${JSON.stringify(text)})`;

Deno.test("text is searched in payloads, in any letter case", () => {
  const texts = ["4711", "ada@example.com", "2026-01-02T03:04", "O'Brien", "Smith, John", "#4711"];
  for (const text of [...texts, "Smith (John)", "AT&T", "true", "orders.json"]) {
    assert.equal(toExpression(text), contains(text.toLowerCase()));
  }
  assert.equal(toExpression('"a=b"'), contains("a=b"));
});

Deno.test("text is also searched as JSON escapes it", () => {
  assert.equal(toExpression("Zoë"), `${contains("zoë")} || ${contains("zo\\u00eb")}`);
  assert.equal(toExpression("a/b"), `${contains("a/b")} || ${contains("a\\/b")}`);
  assert.equal(toExpression('5" disk'), `${contains('5" disk')} || ${contains('5\\" disk')}`);
});

Deno.test("an expression stays as it is, also with a mistake", () => {
  const valid = ["record.json.paid", "record.json.id == 17", 'has(a) || "b"'];
  const wrong = ["record.json.id ==", "recrod.json.paid", "id = 17", "net > 5", 'id in ["a"]'];
  for (const text of [...valid, ...wrong, "record.", "Record.json.paid", '"a" == "b"', "!paid"]) {
    assert.equal(toExpression(text), text);
  }
});
