// A sender gets no ack, so a stop must read what is in transit, or report the loss.

import assert from "node:assert/strict";
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { freeAddress } from "../../../scripts/ports.ts";
import { until } from "../../../tests/support/until.ts";
import { VirtualTime } from "../../../tests/support/virtual_time.ts";
import { openSource } from "../../engine/catalog/open_step.ts";
import { SourceRun, testContext } from "../../steps/fixtures_test.ts";
import { StageNotices } from "../../steps/stage_notices.ts";
import { ON_NODE } from "../../steps/step.ts";
import { SOCKET_LIMITS } from "./limits.ts";
import { SOCKET } from "./source.ts";

/** Shorter than the time after which a connection counts as quiet. */
const PAUSE_MS = 200;

function connectTo(address: string): Promise<Socket> {
  const [host = "", port] = address.split(":");
  return until("the source listens", () => {
    const socket = connect({ host, port: Number(port), allowHalfOpen: true, noDelay: true });
    return once(socket.on("error", () => {}).resume(), "connect").then(
      () => socket,
      () => undefined,
    );
  });
}

/** Stops a source whose sender continues for `sendingMs`, and checks each line. Returns the reported losses. */
async function stopWhileSending(sendingMs: number): Promise<string[]> {
  const time = new VirtualTime();
  const listen = freeAddress();
  const losses: string[] = [];
  const status = new StageNotices(time);
  status.report = (notice) => void (notice.kind === "vanished" && losses.push(notice.text));
  const context = testContext({
    clock: time,
    timers: time,
    status,
    mode: ON_NODE,
    listenAddresses: [listen],
  });
  const run = new SourceRun(openSource(SOCKET, { listen }, context));
  const socket = await connectTo(listen);
  const waitFor = (what: string, condition: () => boolean): Promise<true> =>
    until(what, () => time.advance(0).then(() => condition() || undefined), { everyMs: 1 });
  let sentCount = 0;
  const send = async (): Promise<void> => {
    socket.write(`line ${++sentCount}\n`);
    await waitFor("the line arrives", () => run.records.length >= sentCount || socket.destroyed);
    assert.match(run.payloads[sentCount - 1] ?? "lost", new RegExp(`line ${sentCount}\\b`));
  };
  try {
    await send();
    let hasStopped = false;
    const stopped = run.stop().finally(() => hasStopped = true);
    while (time.monotonic() < sendingMs) {
      await time.advance(Math.min(PAUSE_MS, sendingMs - time.monotonic()));
      await send();
    }
    await time.advance(SOCKET_LIMITS.drainMs - sendingMs);
    await waitFor("the source stops", () => hasStopped);
    assert.equal((await stopped).length, sentCount);
    return losses;
  } finally {
    socket.destroy();
  }
}

Deno.test("a stop reads a connection until it is quiet, and reports no loss", async () => {
  for (const sendingMs of [0, 1, PAUSE_MS, SOCKET_LIMITS.drainMs - 2 * PAUSE_MS]) {
    assert.deepEqual(await stopWhileSending(sendingMs), [], `sending for ${sendingMs} ms`);
  }
});

Deno.test("a stop reads a busy connection up to its time limit, and reports the cut", async () => {
  const losses = await stopWhileSending(SOCKET_LIMITS.drainMs - 1);
  assert.match(losses.join(), /1 connections were still sending/);
});
