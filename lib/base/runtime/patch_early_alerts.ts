/**
 * With TLS 1.3, a server refuses a client's certificate after the handshake. Deno can emit that alert in the same
 * turn as `secureConnect`, when a library that awaits the handshake has no listener for errors. That would end the process.
 */
import { setImmediate } from "node:timers";
import { TLSSocket } from "node:tls";

type Internals = TLSSocket & { _emitTLSError(this: TLSSocket, error: Error): void };

const prototype = TLSSocket.prototype as Internals;
const emitError = prototype._emitTLSError;

prototype._emitTLSError = function (error: Error): void {
  if (this.listenerCount("error") > 0) return emitError.call(this, error);
  this.on("error", () => {});
  setImmediate(() => this.destroy(error));
};
