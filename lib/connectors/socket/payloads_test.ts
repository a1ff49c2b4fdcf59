import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { systemClock } from "../../base/system.ts";
import { StageNotices } from "../../steps/stage_notices.ts";
import { toContent } from "./payloads.ts";

Deno.test("bytes that are not UTF-8 are escaped and counted, except in JSON", () => {
  const status = new StageNotices(systemClock);
  const bytes = Buffer.from('"Zoë left"', "latin1");
  for (const format of ["text", "syslog"] as const) {
    const { payload, error } = toContent({ bytes }, { format }, 0, status);
    assert.equal(error, undefined);
    assert.match(String(payload), /^{.*Zo<0xEB> left/);
    const valid = toContent({ bytes: Buffer.from("\ufffd") }, { format }, 0, status);
    assert.match(String(valid.payload), /"\ufffd"/);
  }
  assert.match(toContent({ bytes }, { format: "json" }, 0, status).error ?? "", /not UTF-8/);
  assert.match(status.warnings.join(), /^2 records were not UTF-8/);
});

Deno.test("invalid bytes add no field, which a mask of the message would miss", () => {
  const status = new StageNotices(systemClock);
  for (const format of ["text", "syslog"] as const) {
    const [valid, invalid] = (["utf8", "latin1"] as const).map((encoding) => {
      const bytes = Buffer.from("<13>1 - web app - - - Zoë pays with 4111", encoding);
      return Object.keys(JSON.parse(String(toContent({ bytes }, { format }, 0, status).payload)));
    });
    assert.deepEqual(invalid, valid);
  }
});
