/**
 * Takes the pictures of the web page for README and docs/: `deno task screenshots`. They show a real
 * node with pipelines of which some have problems.
 */
import { fromFileUrl, join } from "@std/path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Browser, Page } from "playwright-core";
import { GrpcClient } from "../tests/support/grpc_client.ts";
import { PROTOS, runProgram } from "../tests/support/nodes.ts";
import { registerRequest } from "../tests/support/requests.ts";
import { launchChromium } from "./chromium.ts";
import { NodeProcess } from "./node_process.ts";

const FOLDER = fromFileUrl(new URL("../docs/images", import.meta.url));

/** How long records flow before the pictures are taken, so that charts have something to show. */
const FLOW_MS = 40_000;

const JOB_RUNS = 4;

/** How long a service is down before it is shown. */
const OUTAGE_MS = 12_000;

type Shot = {
  readonly name: string;
  readonly path: string;
  readonly width: number;
  readonly height: number;
  readonly isDark?: boolean;
  /** What is clicked before. */
  readonly click?: string;
  /** What is changed in the editor before. */
  readonly edit?: { readonly from: string; readonly to: string };
};

const TAPPED_RECORD = "button.open >> nth=0";

const FLOWING: readonly Shot[] = [
  {
    name: "pipeline",
    path: "/pipelines/orders?stage=mask-email&period=Live",
    width: 1_440,
    height: 1_620,
    click: TAPPED_RECORD,
  },
  {
    name: "pipeline-dark",
    path: "/pipelines/orders?stage=mask-email&period=Live",
    width: 1_440,
    height: 1_620,
    isDark: true,
    click: TAPPED_RECORD,
  },
  { name: "dead-letters", path: "/dead-letters", width: 1_440, height: 780 },
];

const BLOCKED: readonly Shot[] = [
  { name: "blocked", path: "/pipelines/orders", width: 1_440, height: 1_140 },
  { name: "pipelines", path: "/pipelines", width: 1_440, height: 740 },
  { name: "services", path: "/services?service=mask", width: 1_440, height: 1_000 },
  { name: "job", path: "/jobs/prices", width: 1_440, height: 760 },
  { name: "cluster", path: "/cluster", width: 1_440, height: 700 },
  {
    name: "apply",
    path: "/apply?pipeline=refunds",
    width: 1_440,
    height: 700,
    edit: { from: 'status == "paid"', to: 'status == "paid" && record.json.net > 20' },
  },
  { name: "phone", path: "/pipelines", width: 390, height: 844 },
];

const pipeline = (name: string, rate: number, steps: string, sinks: string) =>
  `apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: ${name} }
spec:
  source:
    generate:
      rate: ${rate}
      template:
        id: record.sequence_number
        net: record.sequence_number * 7 % 1300
        email: '"user" + string(record.sequence_number) + "@example.com"'
        status: 'record.sequence_number % 8 == 0 ? "cancelled" : "paid"'
  steps:
${steps}
  sinks:
${sinks}
`;

function manifests(sink: string, warehouse: string): string {
  const simple = (name: string, rate: number) =>
    pipeline(
      name,
      rate,
      `    - filter: record.json.status == "paid"`,
      `    - { id: store, http: { url: "${sink}/${name}", batch: json } }`,
    );
  return [
    pipeline(
      "orders",
      48,
      `    - { id: paid-only, filter: record.json.status == "paid" }
    - { id: mask-email, mask: { fields: [email] } }`,
      `    - { id: warehouse, http: { url: "${warehouse}/orders", batch: json } }
    - { id: search, http: { url: "${sink}/search", batch: json } }
    - { id: alerts, when: record.json.net > 1000, http: { url: "${sink}/alerts" } }`,
    ),
    pipeline(
      "refunds",
      3,
      `    - { id: paid-only, filter: record.json.status == "paid" }`,
      `    - { id: book, http: { url: "${sink}/refunds" } }`,
    ),
    ...[["sensors", 120], ["sessions", 31], ["shipments", 6], ["audit-log", 14]].map((
      [name, rate],
    ) => simple(String(name), Number(rate))),
    `apiVersion: conveyor.etl/v1
kind: Job
metadata: { name: prices }
spec:
  schedule: { cron: "30 2 * * *", timeZone: Europe/Berlin }
  source: { generate: { count: 1200, rate: 2000, template: { id: record.sequence_number } } }
  sink: { http: { url: "${sink}/prices", batch: json } }
`,
  ].join("---\n");
}

/** Refuses some refunds. */
function startService(): Deno.HttpServer<Deno.NetAddr> {
  const options = { hostname: "127.0.0.1", port: 0, onListen: () => {} };
  return Deno.serve(options, async (request) => {
    const payload = await request.text();
    const isRefused = request.url.endsWith("/refunds") && /"net":\d*[05]\b/.test(payload);
    return isRefused ? new Response('unknown currency "XBT"', { status: 422 }) : new Response();
  });
}

function addressOf({ addr }: Deno.HttpServer<Deno.NetAddr>): string {
  return `http://127.0.0.1:${addr.port}`;
}

async function post(url: string, body: unknown): Promise<void> {
  const response = await fetch(url, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify(body),
  });
  const text = await response.text();
  if (!response.ok || /"errors":\[{/.test(text)) throw new Error(`${url}: ${text}`);
}

/** Services that register and join a consumer group. */
async function register(address: string): Promise<void> {
  const client = new GrpcClient(address);
  const names = { "mask-1": "mask", "mask-2": "mask", "mask-3": "mask", "enrich-1": "enrich" };
  for (const [id, name] of Object.entries(names)) {
    const request = registerRequest(id);
    await client.call(PROTOS.registry.Register, {
      ...request,
      identity: { ...request.identity, name, group_id: `${name}-workers` },
    });
    await client.call(PROTOS.registry.JoinGroup, {
      service_id: id,
      group_id: `${name}-workers`,
      partition_count: 12,
    });
  }
  client.close();
}

function open(browser: Browser, node: string, shots: readonly Shot[]): Promise<Page[]> {
  return Promise.all(shots.map(async ({ path, width, height, isDark }) => {
    const page = await browser.newPage({
      viewport: { width, height },
      colorScheme: isDark ? "dark" : "light",
    });
    await page.goto(`${node}${path}`);
    return page;
  }));
}

async function takePictures(pages: readonly Page[], shots: readonly Shot[]): Promise<void> {
  for (const [i, page] of pages.entries()) {
    const { name, click, edit } = shots[i] ?? {};
    if (click !== undefined) await page.locator(click).click();
    if (edit !== undefined) {
      const editor = page.locator("textarea, .cm-content").and(
        page.getByRole("textbox", { name: /Manifest|Payload/ }),
      );
      await editor.fill(
        (await editor.inputValue().catch(() => editor.innerText())).replace(edit.from, edit.to),
      );
      await page.locator(".btn.main:enabled").waitFor();
    }
    await page.screenshot({ path: join(FOLDER, `${name}.png`) });
  }
}

async function main(): Promise<void> {
  const browser = await launchChromium();
  if (browser === undefined) throw new Error("chromium is not in PATH; install it");
  const dataDir = await Deno.makeTempDir({ prefix: "screenshots-" });
  const node = NodeProcess.start({ dataDir });
  const [service, warehouse] = [startService(), startService()];
  try {
    const url = `http://${(await node.event("serving")).http}`;
    await post(`${url}/api/manifests/apply`, {
      manifest: manifests(addressOf(service), addressOf(warehouse)),
    });
    const runJob = ["run", "job", "prices", "--server", await node.address()];
    for (let i = 0; i < JOB_RUNS; i++) await runProgram(runJob);
    await post(`${url}/api/pipelines/shipments/pause`, {});
    await register(await node.address());
    const flowing = await open(browser, url, FLOWING);
    const blocked = await open(browser, url, BLOCKED);
    await sleep(FLOW_MS);
    await takePictures(flowing, FLOWING);
    await warehouse.shutdown();
    await sleep(OUTAGE_MS);
    await takePictures(blocked, BLOCKED);
  } finally {
    await browser.close();
    await node.stop("SIGKILL");
    await service.shutdown();
    await Deno.remove(dataDir, { recursive: true });
  }
}

if (import.meta.main) await main();
