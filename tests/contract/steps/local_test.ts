/** The contract for the steps that need no server. servers_release_test.ts has the others. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { STEP_LIMITS } from "../../../lib/base/mod.ts";
import { SOCKET_LIMITS } from "../../../lib/connectors/socket/limits.ts";
import type { TestRoutes } from "../../../lib/steps/fixtures_test.ts";
import { STEPS } from "../../../lib/engine/catalog/mod.ts";
import { connectWhenOpen, freePort } from "../../support/servers/server_process.ts";
import { until } from "../../support/until.ts";
import {
  type Lacks,
  type Open,
  payloadOf,
  type SourceSystem,
  testSink,
  testSource,
} from "./contract.ts";
import { displace, failWith503, SINKS } from "./local_sinks.ts";

const NO_CONNECTION: Lacks = { hang: "it has no connection" };
const PUSHED = "its clients keep what was not acknowledged";
const NO_ACKS = "its senders connect to it, and get no acks";
const LACKS: Record<string, Lacks> = {
  "sink file": NO_CONNECTION,
  "sink sqlite": NO_CONNECTION,
  "source file": NO_CONNECTION,
  "source http": { outage: PUSHED, hang: PUSHED, resume: PUSHED },
  "source socket": { outage: NO_ACKS, hang: NO_ACKS, resume: NO_ACKS },
};

const SOURCES: Record<string, Open<SourceSystem>> = {
  async file(folder) {
    const path = `${folder}/in.jsonl`;
    await Deno.writeTextFile(path, "");
    const add: SourceSystem["add"] = (ids) => {
      const lines = ids.map((id) => `${id === "bad" ? '{"id":"' : payloadOf(id)}\n`);
      return Deno.writeTextFile(path, lines.join(""), { append: true });
    };
    return { options: { path, follow: true }, add, outage: displace(path) };
  },
  poll() {
    const items: string[] = [];
    let fault: Promise<number> | undefined;
    const server = Deno.serve(
      { hostname: "127.0.0.1", port: 0, onListen() {} },
      async ({ url }) => {
        if (fault !== undefined) return new Response(null, { status: await fault });
        const from = Number(new URL(url).searchParams.get("from"));
        const headers = from + 3 < items.length ? { link: `<?from=${from + 3}>; rel=next` } : {};
        return new Response(`[${items.slice(from, from + 3)}]`, { headers });
      },
    );
    const tooLarge = `"${"x".repeat(STEP_LIMITS.sourceRecordBytes)}"`;
    const add: SourceSystem["add"] = (ids) =>
      Promise.resolve(items.push(...ids.map((id) => id === "bad" ? tooLarge : payloadOf(id))));
    const failing = (isHanging: boolean) => failWith503(isHanging, (status) => fault = status);
    return Promise.resolve({
      ...{ options: { url: `http://127.0.0.1:${server.addr.port}/`, interval: "20ms" }, add },
      ...{ outage: failing(false), hang: failing(true), close: () => server.shutdown() },
    });
  },
  socket(_, context) {
    const port = freePort();
    const listen = `127.0.0.1:${port}`;
    Object.assign(context, { listenAddresses: [listen] });
    const add: SourceSystem["add"] = async (ids) => {
      const lines = ids.map((id) => Buffer.from(`${id === "bad" ? '{"id":"' : payloadOf(id)}\n`));
      await ReadableStream.from(lines).pipeTo((await connectWhenOpen(port)).writable);
    };
    const maxRecordBytes = SOCKET_LIMITS.lineBytesMax;
    return Promise.resolve({
      options: { listen, maxLineBytes: maxRecordBytes },
      add,
      maxRecordBytes,
    });
  },
  http(_, context) {
    const { handlers } = context.http as TestRoutes;
    const add: SourceSystem["add"] = async (ids) => {
      const handler = await until("the route", () => handlers.values().next().value);
      for (const id of ids) {
        const body = ReadableStream.from([Buffer.from(id === "bad" ? '{"id":"' : payloadOf(id))]);
        const { status } = await handler({ headers: { "content-type": "application/json" }, body });
        assert.equal(status, id === "bad" ? 400 : 200);
      }
    };
    return Promise.resolve({ options: {}, add, refusesBad: true });
  },
};

/** They have no system behind them whose records a test can add or read. */
const WITHOUT_SYSTEM = ["source generate", "sink stdout"];
/** Only a job runs them. */
const ONLY_IN_JOBS = ["source download", "source sqlite"];
const WITH_SERVER = [
  "source kafka",
  "source postgres",
  "source postgres_changes",
  "source mysql",
  "source mysql_changes",
  "sink kafka",
  "sink postgres",
  "sink mysql",
  "source s3",
  "sink s3",
  "source nats",
  "sink nats",
  "source redis",
  "sink redis",
  "source rabbitmq",
  "sink rabbitmq",
  "sink mongodb",
];

Deno.test("the contract covers every source and sink", () => {
  const local = [
    ...Object.keys(SOURCES).map((name) => `source ${name}`),
    ...Object.keys(SINKS).map((name) => `sink ${name}`),
  ];
  const all = STEPS.filter(({ role }) => role !== "transform").map((it) => `${it.role} ${it.name}`);
  assert.deepEqual(
    [...local, ...WITH_SERVER, ...WITHOUT_SYSTEM, ...ONLY_IN_JOBS].sort(),
    all.sort(),
  );
});

for (const [name, open] of Object.entries(SINKS)) {
  await testSink(name, open, Deno.test, LACKS[`sink ${name}`]);
}
for (const [name, open] of Object.entries(SOURCES)) {
  await testSource(name, open, Deno.test, LACKS[`source ${name}`]);
}
