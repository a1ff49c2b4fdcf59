import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { systemClock } from "../../base/system.ts";
import { StageNotices } from "../../steps/stage_notices.ts";
import { toContent } from "./payloads.ts";

Deno.test("bytes that are not UTF-8 are replaced, counted and kept in base64, except in JSON", () => {
  const status = new StageNotices(systemClock);
  const bytes = Buffer.from('"Zoë left"', "latin1");
  for (const format of ["text", "syslog"] as const) {
    const { payload, error } = toContent({ bytes }, { format }, 0, status);
    assert.equal(error, undefined);
    assert.match(String(payload), /^{.*Zo\ufffd left/);
    assert.deepEqual(Buffer.from(JSON.parse(String(payload)).base64, "base64"), bytes);
    const valid = toContent({ bytes: Buffer.from("\ufffd") }, { format }, 0, status);
    assert.doesNotMatch(String(valid.payload), /base64/);
  }
  assert.match(toContent({ bytes }, { format: "json" }, 0, status).error ?? "", /not UTF-8/);
  assert.match(status.warnings.join(), /^2 records were given U\+FFFD/);
});
