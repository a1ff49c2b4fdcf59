import { freeAddress } from "../../scripts/ports.ts";

/** A port for a server that restarts. Any other socket can take an ephemeral port in between. */
export function freePort(): number {
  return Number(freeAddress().split(":")[1]);
}
