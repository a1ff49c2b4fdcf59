// The recipes of the manual, with the real clients.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { run } from "../../support/commands.ts";
import { needs } from "../../support/needs/mod.ts";
import { toolPath } from "../../support/needs/tool_path.ts";
import { retry } from "../../support/until.ts";
import { type Shop, WEIGHTS, withShop } from "./shop.ts";

const REQUESTS = 1_800;
/** HAProxy drops its servers after 30 s without a valid answer. */
const OUTAGE_MS = 40_000;

const GO_MAIN = `func main() {
  for range ${REQUESTS} {
    connection, err := dialShop(context.Background())
    if err != nil { panic(err) }
    fmt.Println(connection.RemoteAddr().(*net.TCPAddr).IP.To4()[3] - 1)
    connection.Close()
  }
}`;

/** `call` returns the servers that got requests. `heavyShare` is expected of the five heavy ones. */
type Client = { name: string; heavyShare: number; call: () => Promise<number[]> };

async function fetchAll(url: string) {
  const served = [];
  while (served.length < REQUESTS) {
    const response = await fetch(url);
    const text = await response.text();
    assert.equal(response.status, 200, `${url}: ${text}`);
    served.push(Number(text));
  }
  return served;
}

async function startHaproxy(
  { cluster, recipe }: Shop,
  stack: AsyncDisposableStack,
): Promise<Client> {
  const { text, url } = recipe("haproxy");
  const path = join(cluster.dir, "haproxy.cfg");
  await Deno.writeTextFile(path, text);
  const root = toolPath("balancers");
  const env = { LD_LIBRARY_PATH: `${root}/usr/lib/${Deno.build.arch}-linux-gnu` };
  const args = ["-q", "-n", "200", "-f", path];
  stack.use(new Deno.Command(`${root}/usr/sbin/haproxy`, { args, env }).spawn());
  return { name: "HAProxy", heavyShare: 0.5, call: () => fetchAll(url) };
}

async function startNginx(
  { cluster, recipe }: Shop,
  stack: AsyncDisposableStack,
  isOld: boolean,
): Promise<Client> {
  const { text, url } = recipe("nginx", isOld ? 1 : 0);
  const dir = await Deno.makeTempDir({ dir: cluster.dir });
  const folders = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((it) =>
    `${it}_temp_path ${it};`
  );
  await Deno.writeTextFile(
    join(dir, "nginx.conf"),
    `daemon off; user root; pid pid; error_log error.log; events {} http { access_log off; ${
      folders.join(" ")
    } ${text} }`,
  );
  const program = isOld
    ? `${toolPath("balancers")}/usr/sbin/nginx`
    : `${toolPath("nginx")}/bin/nginx`;
  const args = ["-p", dir, "-e", "error.log", "-c", "nginx.conf"];
  stack.use(new Deno.Command(program, { args }).spawn());
  return { name: program, heavyShare: isOld ? 0.1 : 0.5, call: () => fetchAll(url) };
}

async function buildGo({ cluster, recipe }: Shop): Promise<Client> {
  const path = join(cluster.dir, "client");
  const head = 'package main\nimport ("context"; "fmt"; "net"; "time")';
  await Deno.writeTextFile(`${path}.go`, [head, recipe("go").text, GO_MAIN].join("\n"));
  await run("env", "CGO_ENABLED=0", "go", "build", "-o", path, `${path}.go`);
  const call = async () => (await run(path)).trim().split("\n").map(Number);
  return { name: "Go", heavyShare: 0.5, call };
}

async function judge({ name, heavyShare, call }: Client) {
  const served = await call();
  assert.deepEqual(
    [...WEIGHTS.keys()].filter((i) => !served.includes(i)),
    [],
    `${name} omits servers`,
  );
  const share = served.filter((i) => WEIGHTS[i] === 9).length / served.length;
  assert.ok(Math.abs(share - heavyShare) < 0.07, `${name}: the heavy servers get ${share}`);
}

Deno.test("HAProxy, nginx and Go use all 50 servers by weight, also without a majority", async () => {
  await needs("balancers", "nginx", "go");
  await withShop(async (shop) => {
    await using stack = new AsyncDisposableStack();
    const clients = [
      await startHaproxy(shop, stack),
      await startNginx(shop, stack, false),
      await startNginx(shop, stack, true),
      await buildGo(shop),
    ];
    for (const client of clients) {
      await retry(`${client.name} has all servers`, () => judge(client));
    }
    await shop.cluster.node(1).kill();
    await shop.cluster.node(3).kill();
    for (const end = performance.now() + OUTAGE_MS; performance.now() < end;) {
      await judge(clients[0]!);
    }
    for (const client of clients) await judge(client);
  });
});
