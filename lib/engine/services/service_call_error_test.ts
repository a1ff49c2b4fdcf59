import assert from "node:assert/strict";
import { status as Code } from "@grpc/grpc-js";
import { ServiceCallError } from "./service_call_error.ts";

Deno.test("only a call that a service may have seen can be the fault of a record", () => {
  const cases: readonly [code: Code, message: string, isUnavailable: boolean][] = [
    [Code.UNAVAILABLE, "No connection established", true],
    [Code.UNAVAILABLE, "read ECONNRESET", false],
    [Code.UNIMPLEMENTED, "unknown method", true],
    [Code.INTERNAL, "Failed to start HTTP/2 stream with error The session has been closed", true],
    [Code.INTERNAL, "out of memory", false],
  ];
  for (const [code, message, isUnavailable] of cases) {
    assert.equal(new ServiceCallError(code, message).isUnavailable, isUnavailable, message);
  }
});
