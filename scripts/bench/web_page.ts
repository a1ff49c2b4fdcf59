import { setTimeout as sleep } from "node:timers/promises";
import type { RouteName } from "../../lib/api/http/api/contract.ts";
import { HttpApiClient } from "../../tests/support/http_api.ts";
import { TestNode, withTempDir } from "../../tests/support/nodes.ts";
import { type Bench, format, percentile } from "./bench.ts";
import { registerServices } from "./support/services.ts";
import { usageOf } from "./support/usage.ts";

const PIPELINES = 1_000;
const SERVICES = 100_000;
const REQUESTS = 20;
const MEASURED_SECONDS = 12;

/** What each view of the web page watches, besides the cluster. */
const WATCHED = {
  cluster: [],
  pipelines: ["/api/pipelines"],
  pipeline: ["/api/pipelines/p-0"],
  "dead letters": ["/api/dead-letters/reasons"],
  services: ["services", "groups", "offsets", "sidecars"].map((name) => `/api/${name}?limit=100`),
} as const;

const ROUTES = [
  ["GET /api/pipelines", {}],
  ["GET /api/pipelines/{id}", { id: "p-0" }],
  ["GET /api/services", {}],
  ["GET /api/services", { search: "no such name" }],
  ["GET /api/cluster", {}],
  ["GET /api/groups", {}],
  ["GET /api/offsets", {}],
  ["GET /api/dead-letters/reasons", {}],
] as const satisfies readonly (readonly [RouteName, object])[];

export const webPage: Bench = {
  name: "web_page",
  title: "web page of a node with 1,000 blocked pipelines and 100,000 services",
  run: ({ scale }) =>
    withTempDir(async (dataDir) => {
      const node = await TestNode.start({ dataDir });
      try {
        const { http } = await node.process.event("serving");
        const api = await HttpApiClient.connect(`http://${http}`);
        await applyPipelines(api, Math.ceil(PIPELINES * scale));
        const client = { client: node, process: node.process } as never;
        await registerServices(client, 0, Math.ceil(SERVICES * scale));
        return [
          ["", "p50 ms", "max ms", "CPU % of a core"],
          ...await measureRequests(api),
          ...await measurePages(api, node.process.pid, scale),
        ];
      } finally {
        await node.crash();
      }
    }),
};

async function applyPipelines(api: HttpApiClient, count: number): Promise<void> {
  const manifests = Array.from({ length: count }, (_, i) => `
apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: p-${i}, labels: { team: data } }
spec:
  source: { generate: { rate: 100, count: 10 } }
  steps: [{ set: { a: "1" } }, { set: { b: "2" } }]
  sink: { http: { url: "http://127.0.0.1:1" } }
`);
  while (manifests.length > 0) {
    await api.call("POST /api/manifests/apply", { manifest: manifests.splice(0, 100).join("---") });
  }
}

async function measureRequests(api: HttpApiClient): Promise<string[][]> {
  const rows: string[][] = [];
  for (const [route, input] of ROUTES) {
    const times: number[] = [];
    for (let i = 0; i < REQUESTS; i++) {
      const startedAt = performance.now();
      await api.call(route, input as never);
      times.push(performance.now() - startedAt);
    }
    const name = `${route} ${Object.values(input).join()}`;
    rows.push([name, format(percentile(times, 0.5), 1), format(Math.max(...times), 1), ""]);
  }
  return rows;
}

/** CPU time of open pages, without that of the node before and after. */
async function measurePages(api: HttpApiClient, pid: number, scale: number): Promise<string[][]> {
  const seconds = MEASURED_SECONDS * scale;
  const cpuOf = async () => {
    const before = usageOf(pid).cpuSeconds;
    await sleep(seconds * 1_000);
    return (usageOf(pid).cpuSeconds - before) / seconds;
  };
  let idle = await cpuOf();
  const rows = [["no page open", "", "", format(idle * 100, 2)]];
  for (const [name, watch] of Object.entries(WATCHED)) {
    let isDone = false;
    const paths = ["/api/cluster", ...watch];
    const events = api.events("GET /api/events", { watch: paths }, () => isDone);
    const open = await cpuOf();
    isDone = true;
    await events;
    const next = await cpuOf();
    const cost = open - (idle + next) / 2;
    rows.push([`page ${name}`, "", "", `${cost < 0 ? "" : "+"}${format(cost * 100, 2)}`]);
    idle = next;
  }
  return rows;
}
