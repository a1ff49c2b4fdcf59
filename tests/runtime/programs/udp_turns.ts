import { createSocket } from "node:dgram";
import { once } from "node:events";
import { setImmediate } from "node:timers";
import { readInTurns } from "../../../lib/base/runtime/patch_udp_turns.ts";
import { systemTimers } from "../../../lib/base/system.ts";
import { finish, HOST, isPatched } from "./program.ts";

const PACKETS = 200;

const socket = createSocket("udp4");
if (isPatched) readInTurns(socket, systemTimers, 10);
const listening = once(socket, "listening");
socket.bind(0, HOST);
await listening;
let count = 0;
let firstTurnCount = PACKETS;
socket.on("message", () => {
  if (++count === 1) setImmediate(() => firstTurnCount = count);
  if (count === PACKETS) finish(`${firstTurnCount} packets in one turn`);
});
// Blocks, so that all packets are queued before the first read.
const script =
  `for i in {1..${PACKETS}}; do echo; done > /dev/udp/${HOST}/${socket.address().port}`;
new Deno.Command("bash", { args: ["-c", script] }).outputSync();
