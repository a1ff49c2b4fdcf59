// Built-in sources move to another node when theirs is killed, unless their pipeline belongs to it.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { runProgram, withTempDir } from "../support/nodes.ts";
import { type TestCluster, withCluster } from "../support/cluster.ts";
import { until } from "../support/until.ts";

const ORDERS = 3_000;

const manifest = (name: string, spec: string) => `
apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: ${name} }
spec:
${spec}`;

async function apply(cluster: TestCluster, folder: string, text: string): Promise<string> {
  const path = join(folder, "pipeline.yaml");
  await Deno.writeTextFile(path, text);
  const args = ["apply", "-f", path, "--server", cluster.node(1).addresses.grpc];
  // The first leader can change on a busy machine.
  return await until("the pipeline is applied or refused", async () => {
    const { code, stdout } = await runProgram(args);
    return code === 0 || /config\./.test(stdout) ? stdout : undefined;
  });
}

Deno.test("while nodes are killed one after another, the others go on with a source", () =>
  withTempDir((folder) =>
    withCluster({}, async (cluster) => {
      const received = new Set<number>();
      const server = Deno.serve({ port: 0, onListen: () => {} }, async (request) => {
        for (const { id } of await request.json()) received.add(id);
        return new Response();
      });
      const source =
        `generate: { rate: 300, count: ${ORDERS}, template: { id: record.sequence_number } }`;
      const sink = `http: { url: "http://127.0.0.1:${server.addr.port}/", batch: json }`;
      await apply(
        cluster,
        folder,
        manifest("orders", `  source: { ${source} }\n  sink: { ${sink} }\n`),
      );
      // One of them runs the source.
      for (const node of cluster.nodes) {
        const before = received.size;
        await until("more orders", () =>
          received.size > before || received.size === ORDERS || undefined);
        await node.process.stop("SIGKILL");
        await node.restart();
      }
      await until("all orders", () =>
        received.size === ORDERS || undefined, {
        progress: () => received.size,
      });
      await server.shutdown();
    })
  ));

Deno.test("a pipeline with files belongs to one node, and waits while that is away", () =>
  withTempDir((folder) =>
    withCluster({ env: { CONVEYOR_STEPS__PATHS: folder } }, async (cluster) => {
      const append = (id: number) =>
        Deno.writeTextFile(join(folder, "in.jsonl"), `{"id":${id}}\n`, { append: true });
      const written = async () => {
        const text = await Deno.readTextFile(join(folder, "out.jsonl")).catch(() => "");
        return text.split("\n").length - 1;
      };
      const files = `  source: { file: { path: ${folder}/in.jsonl, follow: true } }
  sink: { file: ${folder}/out.jsonl }
`;
      const refused = await apply(cluster, folder, manifest("copy", files));
      assert.match(refused, /config\.node_id: is missing; the step file uses files of one machine/);
      await append(1);
      await apply(cluster, folder, manifest("copy", `${files}  node: 2\n`));
      await until("the first record", async () => await written() >= 1 || undefined);

      const node = cluster.node(2);
      await node.process.stop("SIGKILL");
      await append(2);
      await node.restart();
      await until("the second record", async () => await written() >= 2 || undefined);
    })
  ));

Deno.test("behind a waiting record, dead replay warns, and with --committed it is refused", () =>
  withTempDir((folder) =>
    withCluster({ env: { CONVEYOR_STEPS__PATHS: folder } }, async (cluster) => {
      await using server = Deno.serve(
        { port: 0, onListen: () => {} },
        () => new Response(null, { status: 503 }),
      );
      const spec = `
  source: { file: { path: ${folder}/in.jsonl, follow: true } }
  node: 1
  steps: [{ set: { half: int(record.json.n) / 2 }, ordering: none }]
  sink: { http: { url: "http://127.0.0.1:${server.addr.port}/" }, ordering: none }`;
      const append = (line: string) =>
        Deno.writeTextFile(join(folder, "in.jsonl"), `${line}\n`, { append: true });
      const run = (...args: string[]) =>
        runProgram([...args, "--server", cluster.node(2).addresses.grpc]);
      const shows = (text: string, ...args: string[]) =>
        until(text, async () => (await run(...args)).stdout.includes(text) || undefined);
      await append('{"n":2}');
      assert.match(await apply(cluster, folder, manifest("orders", spec)), /created/);
      await shows("responded with 503", "describe", "pipeline", "orders");
      await append('{"n":"many"}');
      await shows("many", "dead", "list", "orders");
      for (const search of [[], ["--where", "true"]]) {
        const { code, stderr } = await run("dead", "replay", "orders", "--committed", ...search);
        assert.match(stderr, /the committed offset has not passed/);
        assert.equal(code, 1);
      }
      assert.match((await run("dead", "replay", "orders")).stdout, /1 record replayed/);
      const { log } = await cluster.node(1).process.stop();
      assert.ok(log.some(({ message }) => message.includes("--committed leaves them out")));
    })
  ));
