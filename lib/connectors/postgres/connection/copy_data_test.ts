import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { integerBetween, seededRng } from "../../../base/mod.ts";
import { CopyDataFilter } from "./copy_data.ts";

Deno.test("CopyData is taken from the other messages, wherever their bytes are split", () => {
  for (let seed = 1; seed <= 300; seed++) {
    const rng = seededRng(seed);
    const messages = Array.from({ length: 30 }, () => {
      const length = integerBetween(rng, 0, rng.next() < 0.3 ? 2 : 40);
      const message = Buffer.alloc(5 + length, "dd\0x");
      message.write(rng.next() < 0.6 ? "d" : "N");
      message.writeUInt32BE(4 + length, 1);
      return message;
    });
    let seen = "";
    const filter = new CopyDataFilter((bytes) => seen += bytes.toString("hex"));
    filter.onCopyData = (body) => seen += `<${body.toHex()}>`;
    const all = Buffer.concat(messages);
    for (let at = 0; at < all.length;) {
      const chunk = Buffer.from(all.subarray(at, at += integerBetween(rng, 1, 2 + seed % 100)));
      filter.add(chunk);
      // A socket can use its buffer again.
      chunk.fill(0xff);
    }
    const expected = messages.map((it) =>
      it[0] === 0x64 ? `<${it.toString("hex", 5)}>` : it.toString("hex")
    );
    assert.equal(seen, expected.join(""), `seed ${seed}`);
  }
});
