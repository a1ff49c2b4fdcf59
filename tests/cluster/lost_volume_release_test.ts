import assert from "node:assert/strict";
import { join } from "@std/path";
import type { NodeProcess } from "../../scripts/node_process.ts";
import { TestAuthority } from "../support/certificates.ts";
import { ROOT, withTempDir } from "../support/nodes.ts";
import { retry, withTimeout } from "../support/until.ts";
import { LocalPods, TOKEN } from "./local_pods.ts";
import { Receiver } from "./webhooks.ts";

const ORDINALS = [1, 2, 3];

async function readProcedure(): Promise<string[]> {
  const page = await Deno.readTextFile(join(ROOT, "docs/cluster.md"));
  const [, commands = ""] = /## A lost volume in Kubernetes.*?```bash\n(.*?)\n```/s.exec(page) ??
    [];
  return commands.split("\n");
}

Deno.test("the pods take webhooks, and the manual's procedure replaces a lost volume", () =>
  withTempDir(async (dir) => {
    const authority = await TestAuthority.create(join(dir, "certs"));
    await using receiver = new Receiver();
    await using pods = new LocalPods(dir, authority);
    using client = Deno.createHttpClient({ caCerts: [authority.authority.pem.cert] });
    const request = (ordinal: number, path: string, init: RequestInit): Promise<void> =>
      retry(`${path} of pod ${ordinal}`, async () => {
        const url = `https://${pods.address(ordinal, 9090)}${path}`;
        const response = await fetch(url, { ...init, client });
        const text = await response.text();
        assert.equal(response.status, 200, text);
      });
    const authorization = `Bearer ${TOKEN}`;
    const post = (ordinal: number, n: number): Promise<void> =>
      request(ordinal, "/push/hooks", {
        method: "POST",
        headers: { authorization, "idempotency-key": String(n) },
        body: JSON.stringify({ n }),
      });

    for (const ordinal of ORDINALS) await pods.start(ordinal);
    const spec = {
      source: { http: {} },
      sink: { http: { url: receiver.url("hooks"), batch: "json" } },
    };
    const metadata = { name: "hooks" };
    const path = join(dir, "hooks.yaml");
    const pipeline = { apiVersion: "conveyor.etl/v1", kind: "Pipeline", metadata, spec };
    await Deno.writeTextFile(path, JSON.stringify(pipeline));
    await request(1, "/readyz", {});
    await retry("the pipeline is applied", async () => {
      const { code, stderr } = await pods.exec(1, ["apply", "-f", path, "--token", TOKEN]);
      assert.equal(code, 0, stderr);
    });
    await request(3, "/", {});
    // The receiver is down, so the records wait on the volume that is lost.
    for (const n of [1, 2, 3]) await post(2, n);

    await pods.destroy(2);
    const refused = await pods.start(2);
    assert.equal((await withTimeout("the empty pod exits", refused.exited)).code, 1);

    let replacement: NodeProcess | undefined;
    for (const line of await readProcedure()) replacement = await pods.follow(line);
    await withTimeout("the new node votes", replacement!.event("caught up; this node votes now"));

    receiver.status = 200;
    await post(2, 4);
    await receiver.expect("hooks", 4);
    assert.deepEqual(receiver.numbers("hooks"), [1, 2, 3, 4]);

    // Without pod 3, the majority needs the new node.
    await pods.destroy(3);
    await request(2, "/readyz", {});
  }));
