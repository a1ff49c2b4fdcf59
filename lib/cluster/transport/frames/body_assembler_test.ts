import assert from "node:assert/strict";
import { BodyAssembler } from "./body_assembler.ts";

const piece = (id: number, text: string, more: boolean) => ({
  type: "request" as const,
  id,
  data: new TextEncoder().encode(text),
  more,
});
const text = (whole: ReturnType<BodyAssembler["add"]>) =>
  whole instanceof Uint8Array ? new TextDecoder().decode(whole) : whole;

Deno.test("fragments are joined in order", () => {
  const assembler = new BodyAssembler(100);
  assert.equal(assembler.add(piece(1, "one ", true)), undefined);
  assert.equal(assembler.add(piece(1, "two ", true)), undefined);
  assert.equal(text(assembler.add(piece(1, "three", false))), "one two three");
  assert.equal(text(assembler.add(piece(2, "whole", false))), "whole");
  assert.equal(text(assembler.add(piece(3, "", false))), "");
});

Deno.test("an incomplete body is dropped when the next one starts", () => {
  const assembler = new BodyAssembler(10);
  assert.equal(assembler.add(piece(1, "12345678", true)), undefined);
  assert.equal(text(assembler.add(piece(2, "123", false))), "123");
  assert.equal(text(assembler.add(piece(3, "1234567890", false))), "1234567890");
});

Deno.test("the size limit applies to the whole body", () => {
  assert.equal(text(new BodyAssembler(4).add(piece(1, "1234", false))), "1234");
  assert.equal(new BodyAssembler(4).add(piece(1, "12345", false)), "oversized");
  const assembler = new BodyAssembler(4);
  assert.equal(assembler.add(piece(1, "123", true)), undefined);
  assert.equal(assembler.add(piece(1, "45", true)), "oversized");
});
