// Fifty web servers in the registry of three nodes. Five have the weight 9, and one has a host name.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { PROTOS, type TestCluster, withNodes } from "../../support/cluster.ts";
import { instance } from "../../support/dns.ts";
import { freePort } from "../../support/free_port.ts";
import { needs } from "../../support/needs/mod.ts";
import { ROOT } from "../../support/nodes.ts";
import { PROGRAM } from "../../../scripts/program.ts";

export const WEIGHTS = Array.from({ length: 50 }, (_, i) => i % 10 === 0 ? 9 : 1);

const HOST_NAME = "web.example.test";
const WITH_HOSTS = 'mount --bind "$0" /etc/hosts && exec "$@"';

export type Shop = {
  readonly cluster: TestCluster;
  /** A block of the manual with the addresses of this test, and the URL on which it listens. */
  recipe(language: string, index?: number): { readonly text: string; readonly url: string };
};

/** Each server responds with its index. Only the nodes know the host name. */
export async function withShop(body: (shop: Shop) => Promise<void>): Promise<void> {
  await needs("mount");
  const page = await Deno.readTextFile(join(ROOT, "docs/discovery.md"));
  const block = (language: string, index = 0) =>
    page.split(`\`\`\`${language}\n`)[index + 1]?.split("```")[0] ?? assert.fail(language);
  const port = freePort();
  const hosts = WEIGHTS.map((_, i) => `127.0.7.${i + 1}`);
  await using servers = new AsyncDisposableStack();
  for (const [i, hostname] of hosts.entries()) {
    servers.use(Deno.serve({ hostname, port, onListen: () => {} }, () => new Response(`${i}`)));
  }
  await withNodes({}, async (cluster) => {
    const hostsFile = join(cluster.dir, "hosts");
    const settings = join(cluster.dir, "settings.yaml");
    await Deno.writeTextFile(hostsFile, `${hosts[0]} ${HOST_NAME}\n`);
    await Deno.writeTextFile(settings, block("yaml"));
    const command = ["unshare", "--mount", "sh", "-c", WITH_HOSTS, hostsFile, ...PROGRAM.command];
    const addresses = await Promise.all(cluster.nodes.map(async (node) => {
      const flags = ["--dns-addr=127.0.0.1:0", `--config=${settings}`];
      await node.start({ program: { ...PROGRAM, command }, flags });
      return String((await node.process.event("serving")).dns);
    }));
    const { client } = await cluster.leader();
    for (const [i, host] of hosts.with(0, HOST_NAME).entries()) {
      await client.call(
        PROTOS.registry.Register,
        instance("shop", host, port, { weight: WEIGHTS[i]! }),
      );
    }
    await body({
      cluster,
      recipe(language, index) {
        const own = `127.0.0.1:${freePort()}`;
        const text = block(language, index).replace("127.0.0.1:8080", own).replace(
          ":7001",
          `:${port}`,
        )
          .replace(/10\.0\.0\.(\d):8600/g, (_, id) => addresses[id - 1]!);
        return { text, url: `http://${own}/` };
      },
    });
  });
}
