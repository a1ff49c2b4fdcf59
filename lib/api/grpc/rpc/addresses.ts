import { isIPv6 } from "node:net";
import { hasControlCharacter, REQUEST_LIMITS } from "../../../base/mod.ts";
import { checkByteLength, checkPort, type RequestErrors } from "./validation.ts";

/** Checks `host:port` and returns it with brackets around an IPv6 host. */
export function parseAddress(errors: RequestErrors, path: string, given: string): string {
  const address = addBrackets(given);
  checkAddress(errors, path, address);
  return address;
}

/**
 * Existing sidecars send an IPv6 address without brackets, such as `fd00::12:50053`. Unchanged if the
 * whole is an IPv6 address as well, since the port is then ambiguous.
 */
function addBrackets(address: string): string {
  const [, host = "", port = ""] = /^(.+):(\d{1,5})$/.exec(address) ?? [];
  return isIPv6(host) && !isIPv6(address) ? `[${host}]:${port}` : address;
}

function checkAddress(errors: RequestErrors, path: string, address: string): void {
  if (address === "") return errors.add(path, "is missing");
  if (isIPv6(address)) {
    const rule = "must have brackets around the IPv6 address, such as [fd00::12]:7000";
    return errors.add(path, `${rule}; the port of ${address} is ambiguous`);
  }
  const match = /^(?:\[([^\]]*)\]|([^:[\]]+)):(\d{1,5})$/.exec(address);
  if (match === null || hasControlCharacter(address) || /\s/.test(address)) {
    return errors.add(path, "must be host:port, such as 10.0.0.7:7000 or [::1]:7000");
  }
  const [, bracketed, name, port] = match;
  if (bracketed !== undefined && !isIPv6(bracketed)) {
    errors.add(path, "must have a valid IPv6 address in the brackets");
  }
  checkByteLength(errors, path, bracketed ?? name ?? "", REQUEST_LIMITS.hostBytes);
  checkPort(errors, path, Number(port));
}
