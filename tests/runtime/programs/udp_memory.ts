import { createSocket } from "node:dgram";
import { once } from "node:events";
import { freeDatagram } from "../../../lib/base/runtime/patch_udp_memory.ts";
import { finish, HOST, isPatched } from "./program.ts";

const socket = createSocket("udp4");
await once(socket.bind(0, HOST), "listening");
const buffers = new Set<ArrayBuffer>();
let received = "";
for (const letter of "abc") {
  socket.send(letter, socket.address().port, HOST);
  const [datagram] = await once(socket, "message");
  received += datagram;
  buffers.add(datagram.buffer);
  if (isPatched) freeDatagram(datagram);
}
const bytes = buffers.values().reduce((sum, { byteLength }) => sum + byteLength, 0);
finish(`${received} in ${bytes} bytes`);
