/** Repairs how Deno ends HTTP/2 connections, sessions and streams. Importing this file patches all of them in the process. */
import { subscribe } from "node:diagnostics_channel";
import type { EventEmitter } from "node:events";
import http2, { type Http2Stream } from "node:http2";
import type { Socket } from "node:net";
import { Duplex } from "node:stream";
import { setImmediate } from "node:timers";

/**
 * Deno frees the native part of a session as soon as the session is destroyed. A peer's GOAWAY does that from a
 * callback of native code, which then reads freed memory and can end the process (denoland/deno#36788).
 * No native code runs at the start of a later turn of the event loop.
 */
function delayFreeing(nativeSession: { destroy(...args: unknown[]): void }): void {
  const { destroy } = nativeSession;
  nativeSession.destroy = function (...args: unknown[]): void {
    setImmediate(() => destroy.apply(this, args));
  };
}

/** A request reaches its handler even if a GOAWAY right behind it has closed it. Responding then throws, and ends the process. */
function dropClosedRequests(serverSession: EventEmitter): void {
  const { emit } = serverSession;
  serverSession.emit = function (event: string, ...args: unknown[]): boolean {
    const stream = args[0] as Http2Stream;
    if (event !== "stream" || !stream.closed) return emit.call(this, event, ...args);
    stream.on("error", () => {}).destroy();
    return false;
  };
}

/** After a reset without an error code, Deno waits forever for unsent data, and keeps the stream and its session. */
function destroyAfterReset(message: unknown): void {
  const { stream } = message as { readonly stream: Http2Stream };
  if (stream.writableLength === 0) return;
  setImmediate(() => {
    if (stream.destroyed || stream.writableLength === 0) return;
    // nghttp2 reports a stream that it has forgotten as idle.
    if (stream.state.state !== http2.constants.NGHTTP2_STREAM_STATE_IDLE) return;
    if (stream.readable) stream.once("end", () => stream.destroy());
    else stream.destroy();
  });
}

/**
 * On Windows, Deno can report a reset in the same turn as `connect`. grpc-js has no listener for errors until its
 * session starts, so the process would end. It does notice that the socket is closed.
 */
function surviveEarlyReset(message: unknown): void {
  const { socket } = message as { readonly socket: Socket };
  const ignore = (): void => {};
  socket.once("connect", () => {
    socket.on("error", ignore);
    setImmediate(() => socket.off("error", ignore));
  });
}

function patchSessions(): void {
  // Only a session leads to the classes of sessions.
  const probe = http2.performServerHandshake(
    new Duplex({ read: () => {}, write: (_bytes, _encoding, done) => done() }),
  );
  const key = Object.getOwnPropertySymbols(probe).find((it) => it.description === "kHandle");
  if (key !== undefined) delayFreeing(Object.getPrototypeOf(Reflect.get(probe, key)));
  dropClosedRequests(Object.getPrototypeOf(probe));
  probe.on("error", () => {}).destroy();
}

// Deno 2.7 lacks this function.
if (typeof http2.performServerHandshake === "function") patchSessions();
subscribe("http2.server.stream.close", destroyAfterReset);
subscribe("http2.client.stream.close", destroyAfterReset);
subscribe("net.client.socket", surviveEarlyReset);
