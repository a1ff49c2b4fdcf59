import assert from "node:assert/strict";
import { ConveyorError } from "../../../base/mod.ts";
import { decodeRequest, type Method } from "./encoding/codec.ts";

/** Encodes and decodes a request, as between client and server. */
export function transmit<In, Out>(
  method: Method<Out, never> & {
    requestSerialize: (request: In) => Parameters<typeof decodeRequest>[1];
  },
  request: In,
): Out {
  return decodeRequest(method, method.requestSerialize(request));
}

export function errorsOf(work: () => unknown): string[] {
  try {
    work();
  } catch (error) {
    assert.ok(error instanceof ConveyorError && error.code === "invalid_argument", String(error));
    return error.message.split("; ");
  }
  return [];
}
