import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { sourceErrorMetadata, sourceErrorOf } from "./source_error.ts";

Deno.test("a correction that must be JSON says so before the old error", () => {
  const metadata = new Map(sourceErrorMetadata("s", Buffer.from("1,2,3"), "the row has 3 values"));
  const errorOf = (text: string): string | undefined => {
    const record = {
      mayHaveSourceError: true,
      sourceId: "s",
      payload: Buffer.from(text),
      metadata,
    };
    return sourceErrorOf({ needsJsonCorrection: true }, record);
  };
  assert.match(errorOf("1,2") ?? "", /^the correction is not JSON.* write it as a JSON object/);
  assert.equal(errorOf('{"a":1,"b":2}'), undefined);
});
