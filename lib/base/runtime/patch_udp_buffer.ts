/** Deno's `setRecvBufferSize` only stores its number, and the kernel's buffer keeps the default size. */
import type { Socket } from "node:dgram";
import { findUdpState } from "./udp_handle.ts";

/** These are the numbers of Linux. */
const AF_INET = 2;
const SOCK_DGRAM = 2;
const SOL_SOCKET = 1;
const SO_RCVBUF = 8;
const INT_BYTES = 4;

const SYMBOLS = {
  socket: { parameters: ["i32", "i32", "i32"], result: "i32" },
  setsockopt: { parameters: ["i32", "i32", "i32", "buffer", "u32"], result: "i32" },
  getsockopt: { parameters: ["i32", "i32", "i32", "buffer", "buffer"], result: "i32" },
  close: { parameters: ["i32"], result: "i32" },
} as const;

let libc: Deno.DynamicLibrary<typeof SYMBOLS>["symbols"] | undefined;

/** Loads the functions of the C library. Call it before permissions are revoked. */
export function loadSocketOptions(): void {
  if (Deno.build.os !== "linux") return;
  if (Deno.permissions.querySync({ name: "ffi" }).state !== "granted") return;
  try {
    libc = Deno.dlopen("libc.so.6", SYMBOLS).symbols;
  } catch {
    // The C library is not glibc.
  }
}

/**
 * Asks for a buffer of `bytes` for a bound socket; Linux grants at most `net.core.rmem_max`.
 * Returns the size that the socket has then, or undefined if it cannot be set here.
 */
export function growReceiveBuffer(socket: Socket, bytes: number): number | undefined {
  if (libc === undefined) return undefined;
  const descriptor = findUdpState(socket).handle?.fdForIpc?.() ?? -1;
  if (descriptor < 0) return undefined;
  // A request would shrink a default that is above the limit, so another socket tries it first.
  const probe = libc.socket(AF_INET, SOCK_DGRAM, 0);
  setSize(probe, bytes);
  if (getSize(probe) > getSize(descriptor)) setSize(descriptor, bytes);
  const grantedBytes = getSize(descriptor);
  libc.close(probe);
  libc.close(descriptor);
  return grantedBytes;
}

function setSize(descriptor: number, bytes: number): void {
  libc?.setsockopt(descriptor, SOL_SOCKET, SO_RCVBUF, Int32Array.of(bytes), INT_BYTES);
}

/** Returns 0 after an error. Linux doubles each request, for its own bookkeeping. */
function getSize(descriptor: number): number {
  const size = new Int32Array(1);
  libc?.getsockopt(descriptor, SOL_SOCKET, SO_RCVBUF, size, Uint32Array.of(INT_BYTES));
  return (size[0] ?? 0) / 2;
}
