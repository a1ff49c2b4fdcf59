import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import type { Message } from "amqplib";
import { toContent } from "./message.ts";

Deno.test("a decimal in a header keeps its sign", () => {
  const decimal = (digits: number) => ({ "!": "decimal", value: { digits, places: 2 } });
  const headers = { credit: decimal(1250), debit: decimal(2 ** 32 - 1250) };
  const message = { content: Buffer.alloc(0), fields: {}, properties: { headers } };
  const { metadata } = toContent(message as unknown as Message, assert.fail);
  assert.deepEqual([...metadata!], [["credit", "12.5"], ["debit", "-12.5"]]);
});
