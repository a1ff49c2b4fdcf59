// Released nodes send and expect these bytes. If a test fails, fix the code, not the bytes.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { join } from "@std/path";
import { nodeId } from "../../lib/base/mod.ts";
import {
  decodeForwarded,
  encodeForwarded,
} from "../../lib/cluster/node/forwarding/request_codec.ts";
import { answerPeer, prepareCall, type RequestType } from "../../lib/engine/peer_requests.ts";
import { PEER_SAMPLES } from "./peer_samples.ts";
import { DIR } from "./release.ts";

/** One character per byte. */
const RECORDED: Record<RequestType, { readonly request: string; readonly response: string }> = JSON
  .parse(Deno.readTextFileSync(join(DIR, "peer_bytes.json")));

const toBytes = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, "latin1"));
const toText = (bytes: Uint8Array): string => Buffer.from(bytes).toString("latin1");

for (const type of Object.keys({ ...RECORDED, ...PEER_SAMPLES }) as RequestType[]) {
  Deno.test(`${type} is sent and answered with the recorded bytes`, async () => {
    const [request, response] = PEER_SAMPLES[type];
    const recorded = RECORDED[type];
    const callMember = (_: unknown, sent: Uint8Array) => {
      assert.equal(toText(sent), recorded.request);
      return Promise.resolve(toBytes(recorded.response));
    };
    const received = await prepareCall({ callMember }, type, request)(nodeId(1));
    // The clone of a Buffer is a Uint8Array.
    assert.deepEqual(structuredClone(received), response);

    const handle = (decoded: unknown) => {
      assert.deepEqual(decoded, request);
      return response;
    };
    const answer = await answerPeer({ [type]: handle }, toBytes(recorded.request));
    assert.equal(toText(answer), recorded.response);
  });
}

Deno.test("unknown and malformed requests are refused", async () => {
  for (const type of ["newer", "constructor"]) {
    const request = toBytes(JSON.stringify({ type }));
    await assert.rejects(answerPeer({}, request), { code: "unimplemented" });
  }
  await assert.rejects(answerPeer({}, toBytes("{")), { code: "invalid_argument" });
});

Deno.test("a registration with its siblings is forwarded with the bytes of 0.7.0", () => {
  const proposal = {
    type: "propose",
    command: Uint8Array.of(0, 255),
    siblingIds: ["b", "c"],
  } as const;
  const samples = [
    [proposal, "0b93c40200ff92a162a163c0"],
    [{ ...proposal, traceparent: "00-a-b-01" }, "0b93c40200ff92a162a163a930302d612d622d3031"],
  ] as const;
  for (const [request, hex] of samples) {
    assert.equal(encodeForwarded(request).toHex(), hex);
    assert.deepEqual(decodeForwarded(Uint8Array.fromHex(hex)), request);
  }
});
