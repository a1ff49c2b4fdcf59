import { type Bench, format, percentile } from "./bench.ts";
import { startNodes } from "./support/clusters.ts";
import { registerServices, secondsOf } from "./support/services.ts";
import { usageOf } from "./support/usage.ts";

const SERVICES = [0, 10_000, 100_000];
const RESTARTS = 3;

export const restart: Bench = {
  name: "restart",
  title: "from the start of a killed node to its first acknowledged write",
  async run({ scale }) {
    const cluster = await startNodes(1);
    const node = cluster.node(1);
    const rows = [["services", "serving s", "writing s", "resident MB", "peak MB"]];
    let registered = 0;
    try {
      for (const services of SERVICES.map((count) => Math.ceil(count * scale))) {
        await registerServices(node, registered, services);
        registered = services;
        const [serving, writing]: [number[], number[]] = [[], []];
        for (let i = 0; i < RESTARTS; i++) {
          await node.kill();
          const secondsToServe = await secondsOf(() => node.restart());
          serving.push(secondsToServe);
          writing.push(secondsToServe + await secondsOf(() => registerServices(node, 0, 1)));
        }
        const { residentBytes, peakBytes } = usageOf(node.process.pid);
        rows.push([
          String(services),
          format(percentile(serving, 0.5), 2),
          format(percentile(writing, 0.5), 2),
          format(residentBytes / 1e6),
          format(peakBytes / 1e6),
        ]);
      }
      return rows;
    } finally {
      await cluster.dispose();
    }
  },
};
