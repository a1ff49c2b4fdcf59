/** OpenSearch and ClickHouse, and the recipes of the manual for them. */
import { join } from "@std/path";
import { parse } from "@std/yaml";
import { freeAddress } from "../../scripts/ports.ts";
import { ROOT } from "../../scripts/program.ts";
import { run } from "./commands.ts";
import { needs, toolPath } from "./needs/mod.ts";
import { until } from "./until.ts";

export type Server = AsyncDisposable & { readonly origin: string };

/** The options of the sink under this heading of docs/log-stores.md, for a server at `origin`. */
export function recipe(heading: string, origin: string): Record<string, unknown> {
  const page = Deno.readTextFileSync(join(ROOT, "docs/log-stores.md"));
  const [, yaml = ""] = /```yaml\n([^]*?)```/.exec(page.slice(page.indexOf(`## ${heading}`))) ?? [];
  const manifest = parse(yaml.replace(/http:\/\/localhost:\d+/, origin));
  return (manifest as { sink: { http: Record<string, unknown> } }).sink.http;
}

export async function startOpenSearch(folder: string): Promise<Server> {
  await needs("opensearch");
  const address = freeAddress();
  const transport = freeAddress();
  const home = join(folder, "opensearch");
  // OpenSearch writes to its installation folder, so each server gets a copy.
  await run("cp", "-rs", toolPath("opensearch/libexec/opensearch"), home);
  for (const name of ["bin", "config", "modules"]) {
    await Deno.remove(join(home, name), { recursive: true });
    await run("cp", "-r", toolPath(`opensearch/libexec/opensearch/${name}`), home);
  }
  await Deno.mkdir(join(home, "plugins"));
  const settings = [
    "discovery.type=single-node",
    "network.host=127.0.0.1",
    `http.port=${portOf(address)}`,
    `transport.port=${portOf(transport)}`,
    "cluster.routing.allocation.disk.threshold_enabled=false",
  ];
  const env = {
    OPENSEARCH_JAVA_HOME: toolPath("opensearch/lib/jvm"),
    OPENSEARCH_JAVA_OPTS: "-Xms400m -Xmx400m -XX:TieredStopAtLevel=1",
  };
  const command = [join(home, "bin/opensearch"), ...settings.map((it) => `-E${it}`)];
  return await start(folder, address, command, env);
}

export async function startClickHouse(folder: string): Promise<Server> {
  await needs("clickhouse");
  const address = freeAddress();
  const config = join(folder, "clickhouse.xml");
  await Deno.writeTextFile(
    config,
    `<yandex>
      <listen_host>127.0.0.1</listen_host><http_port>${portOf(address)}</http_port>
      <path>${folder}/clickhouse/</path><mark_cache_size>67108864</mark_cache_size>
      <logger><console>1</console><level>error</level></logger>
      <profiles><default/></profiles><quotas><default/></quotas>
      <users><default>
        <password/><networks><ip>127.0.0.1</ip></networks>
        <profile>default</profile><quota>default</quota>
      </default></users>
    </yandex>`,
  );
  const program = toolPath("clickhouse/usr/sbin/clickhouse-server");
  return await start(folder, address, [program, `--config-file=${config}`], {});
}

function portOf(address: string): string {
  return address.slice(address.lastIndexOf(":") + 1);
}

/** Neither server runs as root. */
async function start(
  folder: string,
  address: string,
  command: readonly string[],
  env: Record<string, string>,
): Promise<Server> {
  const isRoot = Deno.uid() === 0;
  if (isRoot) await run("chown", "-hR", "nobody", folder);
  const asNobody = ["setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"];
  const [program = "", ...args] = [...isRoot ? asNobody : [], ...command];
  const options = { args, env, cwd: folder, stdout: "null", stderr: "null" } as const;
  const child = new Deno.Command(program, options).spawn();
  let hasEnded = false;
  const ended = child.status.then(() => void (hasEnded = true));
  const origin = `http://${address}`;
  const stop = async (): Promise<void> => {
    if (!hasEnded) child.kill("SIGKILL");
    await ended;
  };
  await until(`${command[0]} serves`, async () => {
    if (hasEnded) throw new Error(`${command[0]} has ended`);
    const response = await fetch(origin).catch(() => undefined);
    await response?.body?.cancel();
    return response?.ok || undefined;
  }).catch((error: unknown) => stop().then(() => Promise.reject(error)));
  return { origin, [Symbol.asyncDispose]: stop };
}
