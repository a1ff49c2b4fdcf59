import assert from "node:assert/strict";
import { reasonOf } from "./reason.ts";

Deno.test("errors that differ in the values of records have the same reason", () => {
  for (
    const [error, reason] of [
      ["price must be at least 0, got -5", "price must be at least …, got …"],
      ["price must be at least 0, got -17.25", "price must be at least …, got …"],
      ['unknown currency "EUX"', "unknown currency …"],
      ["order A-1042 is closed", "order … is closed"],
      ["no customer 7f9c24e5-2f1a-4b5c-8d3e-9a0b1c2d3e4f", "no customer …"],
      ["the service answered with status 503", "the service answered with status 503"],
      ["SQLSTATE 23505: duplicate key", "SQLSTATE 23505: duplicate key"],
      ["timed out at 2026-01-31T12:00:00Z", "timed out at …"],
      [
        'null value in column "net" of relation "sale"',
        'null value in column "net" of relation "sale"',
      ],
      ["Column 'line2' cannot be 'x'", "Column 'line2' cannot be …"],
      [
        'cannot evaluate record.json.net * record.json.line2 + 17: the record has no "net"',
        'cannot evaluate record.json.net * record.json.line2 + …: the record has no "net"',
      ],
      [
        'cannot evaluate record.json.rates[record.json.name]: the record has no "Ada"',
        "cannot evaluate record.json.rates[record.json.name]: the record has no …",
      ],
      [`bad row "the column 'Ada' of Rome"`, "bad row …"],
      ["not JSON", "not JSON"],
      ["", ""],
    ] as const
  ) {
    assert.equal(reasonOf(error), reason);
  }
});
