import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { type Frame, Framer } from "../../lib/connectors/socket/frames.ts";
import { SOCKET_LIMITS } from "../../lib/connectors/socket/limits.ts";
import { toContent } from "../../lib/connectors/socket/payloads.ts";
import { fuzz } from "./fuzz.ts";

function check(frame: Frame): void {
  const options = { format: "syslog", zone: "Europe/Berlin" } as const;
  const { payload, error, eventTimeMs } = toContent(frame, options, 1.8e12, { report() {} });
  if (error !== undefined) return;
  const { message } = JSON.parse(String(payload));
  const original = Buffer.from(message).toString("latin1")
    .replace(/<0x([89A-F][\dA-F])>/g, (_, hex) => String.fromCharCode(parseInt(hex, 16)));
  assert(frame.bytes.toString("latin1").replace(/\0$/, "").endsWith(original));
  assert(!Number.isNaN(eventTimeMs));
}

fuzz("syslog", {
  samples: [
    '<165>1 2026-10-11T22:14:15.003+02:00 web app 7 ID [a@1 b="c\\]" b="d"][e] text\n',
    "<34>Mar 29 02:14:15 web su[7]: text\r\n<1>2026-10-11T22:14:15Z a: b",
    "19 <13>1 - - - - - - a4 <1>b",
  ],
  parse(input) {
    const framer = new Framer(SOCKET_LIMITS.lineBytesMax, "syslog");
    for (let at = 0; at < input.length; at += 50) {
      framer.add(input.subarray(at, at + 50)).forEach(check);
    }
    framer.end(true).forEach(check);
  },
});
