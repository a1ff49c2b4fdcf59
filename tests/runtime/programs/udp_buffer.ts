import { createSocket } from "node:dgram";
import { once } from "node:events";
import {
  growReceiveBuffer,
  loadSocketOptions,
  openUdpTables,
  readUdpDrops,
} from "../../../lib/base/udp/mod.ts";
import { finish, HOST, isPatched } from "./program.ts";

const PACKETS = 20_000;
const BYTES = 1_048_576;

/** Returns the packets that fit into the buffer of a socket that is not read. */
async function measure(bytes?: number): Promise<number> {
  const socket = createSocket("udp4");
  await once(socket.bind(0, HOST), "listening");
  if (bytes !== undefined && isPatched) growReceiveBuffer(socket, bytes);
  else if (bytes !== undefined) socket.setRecvBufferSize(bytes);
  const { port } = socket.address();
  const script = `for i in {1..${PACKETS}}; do echo; done > /dev/udp/${HOST}/${port}`;
  new Deno.Command("bash", { args: ["-c", script] }).outputSync();
  return PACKETS - Math.max(...readUdpDrops(port).values());
}

openUdpTables();
loadSocketOptions();
const usualCount = await measure();
const grows = await measure(BYTES) > 1.5 * usualCount;
const shrinks = await measure(1) < usualCount / 1.5;
finish(`grows: ${grows}, shrinks: ${shrinks}`);
