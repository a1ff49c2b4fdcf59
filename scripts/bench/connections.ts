import { connect, type SecureClientSessionOptions } from "node:http2";
import { join } from "@std/path";
import { MIB } from "../../lib/base/mod.ts";
import { TestAuthority, tlsFlags } from "../../tests/support/certificates.ts";
import { PROTOS, withTempDir } from "../../tests/support/nodes.ts";
import { PausableCall } from "../../tests/support/pausable_call.ts";
import { NodeProcess } from "../node_process.ts";
import { type Bench, format } from "./bench.ts";
import { usageOf } from "./support/usage.ts";

const CONNECTIONS_PER_STEP = 10_000;
const STEPS = 5;
const CONCURRENCY = 10;

export const connections: Bench = {
  name: "connections",
  title: "resident MiB of a node after many gRPC connections with one call each",
  async run({ scale }) {
    const count = Math.ceil(CONNECTIONS_PER_STEP * scale / CONCURRENCY) * CONCURRENCY;
    const totals = Array.from({ length: STEPS }, (_, i) => format((i + 1) * count));
    const rows = [["connections", ...totals, `added after ${totals[0]}`]];
    for (const security of ["plain", "TLS"] as const) {
      const sizes = await withTempDir((dir) => measure(dir, security === "TLS", count));
      rows.push([security, ...[...sizes, sizes.at(-1)! - sizes[0]!].map((it) => format(it / MIB))]);
    }
    return rows;
  },
};

/** Returns the resident bytes after each step of `count` connections. */
async function measure(dir: string, usesTls: boolean, count: number): Promise<number[]> {
  const authority = await TestAuthority.create(join(dir, "certs"));
  const flags = usesTls ? tlsFlags(await authority.node("node-1")) : [];
  const files = await authority.client("client");
  const options = {
    servername: "localhost",
    ca: await Deno.readTextFile(files.ca),
    cert: await Deno.readTextFile(files.cert),
    key: await Deno.readTextFile(files.key),
  };
  await using node = NodeProcess.start({ dataDir: join(dir, "data"), flags });
  const url = `${usesTls ? "https" : "http"}://${await node.address()}`;
  const sizes: number[] = [];
  while (sizes.length < STEPS) {
    await Promise.all(Array.from({ length: CONCURRENCY }, async () => {
      for (let i = 0; i < count / CONCURRENCY; i++) await callOnce(url, options);
    }));
    sizes.push(usageOf(node.pid).residentBytes);
  }
  return sizes;
}

function callOnce(url: string, options: SecureClientSessionOptions): Promise<void> {
  return new Promise((resolve, reject) => {
    const session = connect(url, options).on("error", reject);
    const call = new PausableCall(session, PROTOS.registry.ListServices).end({});
    call.stream.on("close", () => {
      if (call.messages.length === 1) session.close(resolve);
      else reject(new Error(`a call to ${url} has failed`));
    });
  });
}
