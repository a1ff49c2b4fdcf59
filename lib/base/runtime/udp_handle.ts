/** Finds the internal handle of a UDP socket, for which there is no public API. */
import type { Socket } from "node:dgram";
import { assertInvariant } from "../mod.ts";

type Handle = {
  recvStart(): void;
  recvStop(): void;
  /** Returns a duplicate of the descriptor, which the caller must close. */
  fdForIpc?(): number;
};

/** `handle` becomes null when the socket is closed. */
type UdpState = { readonly handle: Handle | null };

export function findUdpState(socket: Socket): UdpState {
  const state: UdpState | undefined = Object.getOwnPropertySymbols(socket)
    .map((key) => Reflect.get(socket, key)).find((value) => value?.handle);
  assertInvariant(state !== undefined, "a UDP socket has no handle");
  return state;
}
