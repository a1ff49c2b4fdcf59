/**
 * The transport of the client removes all listeners from its socket at several points. A reset just then, as after a
 * refused login, would end the process.
 */
import type { Socket } from "node:net";
import { findTransportPrototype } from "./transport_prototype.ts";

const prototype = findTransportPrototype();
const { dial, tlsFirst, startTLS } = prototype;

prototype.dial = async function (address) {
  return keepErrorListener(await dial.call(this, address));
};

prototype.tlsFirst = async function (address) {
  return keepErrorListener(await tlsFirst.call(this, address));
};

prototype.startTLS = async function () {
  return keepErrorListener(await startTLS.call(this));
};

function keepErrorListener(socket: Socket): Socket {
  const removeAll = socket.removeAllListeners.bind(socket);
  socket.removeAllListeners = (...names: []) => removeAll(...names).on("error", () => {});
  return socket.on("error", () => {});
}
