import { setTimeout as sleep } from "node:timers/promises";
import { PROTOS } from "../../tests/support/nodes.ts";
import { ADMIN_TOKEN, bearer, SecureNode } from "../../tests/support/secure_node.ts";
import { type Bench, format, percentile } from "./bench.ts";
import { secondsOf } from "./support/services.ts";
import { usageOf } from "./support/usage.ts";

const ROUNDS = 4;
const HANDSHAKES_PER_ROUND = 25_000;
const QUIET_MS = 5_000;
const PAUSE_MS = 50;
const FLOOD = import.meta.resolve("../../tests/support/network/handshake_flood.ts");

export const flood: Bench = {
  name: "flood",
  title: "milliseconds per call on an open and a new connection, during broken TLS handshakes",
  async run({ scale }) {
    const dir = await Deno.makeTempDir({ prefix: "bench-flood-" });
    const node = await SecureNode.start(dir);
    try {
      const count = Math.ceil(HANDSHAKES_PER_ROUND * scale);
      const args = ["run", "--allow-net", FLOOD, count, ...await node.ports()].map(String);
      const rows = [["load", "open p50", "open p95", "new p50", "new p95", "resident MB"]];
      for (let round = 0; round < ROUNDS; round++) {
        rows.push(["quiet", ...await measureDuring(node, sleep(QUIET_MS))]);
        const { status } = new Deno.Command(Deno.execPath(), { args }).spawn();
        rows.push([`${count} handshakes`, ...await measureDuring(node, status)]);
        if (!(await status).success) throw new Error("the flood has failed");
      }
      return rows;
    } finally {
      await node.process.stop("SIGKILL");
      await Deno.remove(dir, { recursive: true });
    }
  },
};

async function measureDuring(node: SecureNode, load: Promise<unknown>): Promise<string[]> {
  const { ListServices } = PROTOS.registry;
  using client = node.connect();
  const calls = [
    () => client.call(ListServices, {}, bearer(ADMIN_TOKEN)),
    () => node.call(ListServices, {}),
  ].map((call) => ({ call, times: [] as number[] }));
  let isRunning = true;
  void load.then(() => isRunning = false);
  while (isRunning) {
    for (const { call, times } of calls) {
      times.push(await secondsOf(call) * 1_000);
      await sleep(PAUSE_MS);
    }
  }
  return [
    ...calls.flatMap(({ times }) => [0.5, 0.95].map((it) => format(percentile(times, it), 1))),
    format(usageOf(node.process.pid).residentBytes / 1e6),
  ];
}
