/**
 * Deno 2.8.3 never frees a socket that is closed while it reads (denoland/deno#35876). The patch applies
 * to all sockets of the process, including those of libraries.
 */
import { Socket } from "node:net";

const destroy = Socket.prototype._destroy;

Socket.prototype._destroy = function (error, callback) {
  const handle: { readStop?(): void } | null = Reflect.get(this, "_handle");
  handle?.readStop?.();
  destroy.call(this, error, callback);
};
