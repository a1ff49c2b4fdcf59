/**
 * Deno frees the native part of an HTTP/2 session as soon as the session is destroyed. A peer's GOAWAY does that from a
 * callback of native code, which then reads freed memory and can end the process (denoland/deno#36788).
 * With this patch, every session of the process is freed in a later turn of the event loop, when no native code runs.
 */
import http2 from "node:http2";
import { Duplex } from "node:stream";
import { setImmediate } from "node:timers";

type NativeSession = { destroy(...args: unknown[]): void };

// Only a session leads to the class of native sessions.
const probe = http2.performServerHandshake(
  new Duplex({ read: () => {}, write: (_bytes, _encoding, done) => done() }),
);
const key = Object.getOwnPropertySymbols(probe).find((it) => it.description === "kHandle");
const prototype: NativeSession | undefined = key && Object.getPrototypeOf(Reflect.get(probe, key));
probe.on("error", () => {}).destroy();

if (prototype !== undefined) {
  const { destroy } = prototype;
  prototype.destroy = function (...args: unknown[]): void {
    setImmediate(() => destroy.apply(this, args));
  };
}
