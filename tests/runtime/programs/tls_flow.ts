import { once } from "node:events";
import { connect as connectTcp } from "node:net";
import { connect } from "node:tls";
import { setTlsReading } from "../../../lib/base/runtime/patch_tls_flow.ts";
import { systemTimers } from "../../../lib/base/system.ts";
import { yieldToIo } from "../../../lib/base/wait.ts";
import { finish, HOST, isPatched, readIdentity } from "./program.ts";

/** More than the kernel buffers. */
const TOTAL_BYTES = 48 * 2 ** 20;
/** Polls without progress after which the sender counts as blocked. The larger number outlasts any pause of TCP. */
const IDLE_POLLS = isPatched ? 200 : 20_000;

const { cert, key, ca } = readIdentity("own");
const listener = Deno.listenTls({ hostname: HOST, port: 0, cert, key });
const socket = connect({ socket: connectTcp(listener.addr.port, HOST), host: HOST, ca });
const sender = await listener.accept();
await Promise.all([sender.handshake(), once(socket, "secureConnect")]);
let sentBytes = 0;
let idlePolls = 0;

async function send(): Promise<void> {
  const chunk = new Uint8Array(65_536);
  while (sentBytes < TOTAL_BYTES) {
    sentBytes += await sender.write(chunk);
    idlePolls = 0;
  }
}

const sent = send();
await once(socket, "data");
if (isPatched) setTlsReading(socket, false);
socket.pause();
while (sentBytes < TOTAL_BYTES && ++idlePolls < IDLE_POLLS) await yieldToIo(systemTimers);
if (sentBytes >= TOTAL_BYTES) finish("reads while paused");
setTlsReading(socket, true);
socket.resume();
await sent;
finish("reads after resume");
