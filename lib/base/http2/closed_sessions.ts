/**
 * Deno 2.8.3 never frees the native part of an HTTP/2 session (denoland/deno#36043). That part would
 * also retain the session, its socket, its buffers and its TLS state.
 */
import { EventEmitter } from "node:events";
import { setImmediate } from "node:timers";

const CALLBACKS = ["sendPending", "onstreamclose", "ongracefulclosecomplete"];

/** The first closed session. A late callback of any native part finds a session that is closed. */
let placeholder: EventEmitter | undefined;

/** Call it once the session is connected, since it has no native part before. */
export function detachAfterClose(session: object | undefined): void {
  const handle = findInternal(session, "kHandle");
  if (handle === undefined || !(session instanceof EventEmitter)) return;
  const detach = () => {
    session.removeAllListeners().on("error", ignore);
    placeholder ??= session;
    for (const name of CALLBACKS) Reflect.set(handle, name, ignore);
    const owner = findSymbol(handle, "ownerSymbol");
    if (owner !== undefined) Reflect.set(handle, owner, placeholder);
  };
  session.once("close", () => setImmediate(detach));
}

/** Reads a field whose key is a private symbol of the runtime. */
export function findInternal(owner: object | undefined, name: string): object | undefined {
  const key = owner && findSymbol(owner, name);
  return owner && key && Reflect.get(owner, key);
}

function findSymbol(owner: object, name: string): symbol | undefined {
  return Object.getOwnPropertySymbols(owner).find((it) => it.description === name);
}

function ignore(): void {}
