import assert from "node:assert/strict";
import { RequestErrors } from "./validation.ts";
import { parseAddress } from "./addresses.ts";

function parse(address: string): string {
  const errors = new RequestErrors();
  const parsed = parseAddress(errors, "endpoint", address);
  return errors.list.length === 0 ? parsed : errors.list.map(({ message }) => message).join("; ");
}

Deno.test("an IPv6 address gets brackets if its port is clear", () => {
  const cases = {
    "10.0.0.7:7000": "10.0.0.7:7000",
    "sidecar-0.pods:50053": "sidecar-0.pods:50053",
    "[fd00::12]:7000": "[fd00::12]:7000",
    "fd00::12:50053": "[fd00::12]:50053",
    "::1:50053": "[::1]:50053",
    "2001:db8:0:0:0:0:0:12:7000": "[2001:db8:0:0:0:0:0:12]:7000",
    "::ffff:10.0.0.7:7000": "[::ffff:10.0.0.7]:7000",
  };
  for (const [address, expected] of Object.entries(cases)) assert.equal(parse(address), expected);
});

Deno.test("invalid and ambiguous addresses are refused", () => {
  const cases: Record<string, RegExp> = {
    "": /^is missing$/,
    "fd00::12:7000":
      /^must have brackets around the IPv6 address.* port of fd00::12:7000 is ambiguous$/,
    "fd00::12": /^must have brackets/,
    "fd00::12:99999": /^must be 1 to 65535, got 99999$/,
    "fd00:::12:50053": /^must be host:port/,
    "fd00::zz:50053": /^must be host:port/,
    "[fd00::zz]:50053": /^must have a valid IPv6 address in the brackets$/,
    "10.0.0.7": /^must be host:port/,
  };
  for (const [address, expected] of Object.entries(cases)) assert.match(parse(address), expected);
});
