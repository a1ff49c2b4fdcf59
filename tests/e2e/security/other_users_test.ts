// A node without tokens, and a client that another user of the machine runs.

import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { status as Code } from "@grpc/grpc-js";
import { join } from "@std/path";
import { NodeProcess } from "../../../scripts/node_process.ts";
import { PROGRAM } from "../../../scripts/program.ts";
import { type ClientMethod, GrpcClient } from "../../support/grpc_client.ts";
import { HttpApiClient } from "../../support/http_api.ts";
import { needs } from "../../support/needs/mod.ts";
import { PROTOS, type TestNode, withNode, withTempDir } from "../../support/nodes.ts";
import { OtherUser } from "../../support/other_user.ts";
import { until } from "../../support/until.ts";
import { collectPayloads, UserService } from "../../support/user_services.ts";
import {
  assertSeesNoRecord,
  CARD,
  FAILING,
  makeDeadLetter,
  manifestOf,
} from "./failing_pipeline.ts";

const { admin, backup, access, checkpoint, registry, sidecars } = PROTOS;

type Scene = {
  readonly node: TestNode;
  /** The working directory of the node. */
  readonly folder: string;
  readonly owner: HttpApiClient;
  readonly other: HttpApiClient;
  readonly otherGrpc: GrpcClient;
};

async function withScene(
  body: (scene: Scene) => Promise<void>,
  flags: readonly string[] = [],
): Promise<void> {
  await needs("other-user");
  await withTempDir((folder) =>
    withNode(async (node) => {
      const http = String((await node.process.event("serving")).http);
      await using httpRelay = await OtherUser.relay(http);
      await using grpcRelay = await OtherUser.relay(node.address);
      using otherGrpc = new GrpcClient(grpcRelay.address);
      const owner = await HttpApiClient.connect(`http://${http}`);
      const other = await HttpApiClient.connect(`http://${httpRelay.address}`);
      await body({ node, folder, owner, other, otherGrpc });
    }, { flags, env: { CONVEYOR_STEPS__PATHS: folder, SHOP_KEY: "key-of-the-node" } })
  );
}

/** Returns the action, or the error. */
async function apply(client: HttpApiClient, manifest: string): Promise<string> {
  const { errors, pipelines: [change] } = await client.call("POST /api/manifests/apply", {
    manifest,
  });
  assert.deepEqual(errors, []);
  return change?.error || change?.action || "";
}

function servicesOnly(name: string, source: string, sink: object = { service: "store" }): string {
  return manifestOf(name, { source: { service: source }, sink });
}

const REFUSAL = /only the user who runs it may/;

function copyManifest(folder: string): string {
  return manifestOf("copy", {
    source: { file: { path: join(folder, "private.jsonl") } },
    sink: { file: { path: join(folder, "copy.jsonl") } },
  });
}

Deno.test("another user cannot make the node read its files or variables", () =>
  withScene(async ({ folder, owner, other }) => {
    await Deno.writeTextFile(join(folder, "private.jsonl"), '{"a":1}\n', { mode: 0o600 });
    const services = { source: { service: "shop" }, sink: { service: "store" } };
    const manifests = [
      copyManifest(folder),
      manifestOf("dlq", {
        ...services,
        dlq: { sink: { file: { path: join(folder, "dead.jsonl") } } },
      }),
      manifestOf("key", {
        ...services,
        steps: [{ service: "t", config: { key: { env: "SHOP_KEY" } } }],
      }),
    ];
    for (const manifest of manifests) {
      assert.match(await apply(other, manifest), REFUSAL);
      const trial = await other.request("POST /api/manifests/try", {
        manifest,
        records: [{ payload: "{}" }],
      });
      assert.equal(trial.status, 403);
    }
    assert.deepEqual((await owner.call("GET /api/pipelines", {})).pipelines, []);
    assert.equal((await other.request("POST /api/session", { token: "any" })).status, 401);
    await assert.rejects(
      other.call("POST /api/session", { token: "any" }),
      /on Linux, connect as that user/,
    );
    assert.equal(await apply(owner, copyManifest(folder)), "created");
    await until(
      "the owner's copy exists",
      () => existsSync(join(folder, "copy.jsonl")) || undefined,
    );
  }));

Deno.test("another user sees no payload, also in an event stream that the owner has open", () =>
  withScene(async ({ owner, other }) => {
    await makeDeadLetter(owner.url);
    await assertSeesNoRecord(other.url);
    const watch = ["/api/pipelines/orders"];
    const stream = await fetch(`${owner.url}/api/events?watch=${watch[0]}`);
    const events = await other.events("GET /api/events", { watch }, () => true);
    await stream.body?.cancel();
    assert.ok(!JSON.stringify(events).includes(CARD));
    assert.equal((await other.call("GET /api/session", {})).is_other_user, true);
    assert.equal((await owner.call("GET /api/session", {})).is_other_user, false);
  }));

Deno.test("another user cannot change a pipeline with built-in steps, or administer the node", () =>
  withScene(async ({ node, owner, other, otherGrpc }) => {
    await makeDeadLetter(owner.url);
    const refuse = <In, Out>(method: ClientMethod<In, Out>, request: In): Promise<void> =>
      assert.rejects(
        otherGrpc.call(method, request),
        { code: Code.PERMISSION_DENIED },
        method.path,
      );
    const orders = { pipeline_id: "orders" };
    const { config } = await node.call(admin.GetPipeline, orders);
    const source_id = config?.stages[0]?.service_selector?.service_name ?? "";
    assert.match(await apply(other, servicesOnly("orders", "shop")), REFUSAL);
    await refuse(admin.DeletePipeline, { ...orders, force: true });
    await refuse(admin.DisablePipeline, orders);
    await refuse(admin.EnablePipeline, orders);
    await refuse(admin.PausePipeline, orders);
    await refuse(admin.ResumePipeline, orders);
    await refuse(admin.DismissNotices, orders);
    await refuse(admin.ReplayDeadRecords, orders);
    await refuse(admin.DiscardDeadRecords, orders);
    await refuse(admin.VerifyPipeline, orders);
    await refuse(checkpoint.CommitOffset, { source_id, offset: 9, reset: true });
    await refuse(checkpoint.DeleteOffsets, { source_id });
    const push = otherGrpc.bidi(PROTOS.source.PushRecords);
    push.stream.write({
      batch: { batch_id: "1", records: [{ id: { source_id, sequence_number: 9 } }] },
    });
    push.stream.end();
    assert.equal((await push.ended).code, Code.PERMISSION_DENIED);
    await refuse(admin.AddNode, { node_id: 2, raft_address: "127.0.0.1:1" });
    await refuse(admin.RemoveNode, { node_id: 1 });
    await refuse(backup.CreateSnapshot, {});
    await refuse(backup.RestoreSnapshot, { snapshot_id: "any" });
    await refuse(access.CreateToken, { name: "mine", role: "ROLE_ADMIN" });
    const { status } = await node.call(admin.GetPipeline, orders);
    assert.deepEqual([status?.version, status?.enabled, status?.paused_stages], ["1", true, []]);
  }));

Deno.test("another user's pipeline gets no records of a pipeline with built-in steps", () =>
  withScene(async ({ node, owner, other, otherGrpc }) => {
    const received: string[] = [];
    await using sink = await UserService.sink(collectPayloads((it) => received.push(...it)));
    const toSink = { grpc: { endpoint: `127.0.0.1:${sink.port}` } };
    const stages = [
      {
        id: "in",
        stage_type: "STAGE_TYPE_SOURCE",
        service_selector: { service_name: "orders/http" },
      },
      { id: "out", stage_type: "STAGE_TYPE_SINK", service_selector: { service_name: "store" } },
    ] as const;
    const early = {
      id: "early",
      name: "early",
      stages: [...stages],
      edges: [{ from_stage: "in", to_stage: "out" }],
    };
    await assert.rejects(otherGrpc.call(admin.CreatePipeline, { config: early }), REFUSAL);
    assert.equal(await apply(owner, servicesOnly("print", "shop", { stdout: {} })), "created");
    assert.match(await apply(other, servicesOnly("beside", "shop", toSink)), REFUSAL);

    assert.equal(await apply(owner, FAILING), "created");
    const { config } = await node.call(admin.GetPipeline, { pipeline_id: "orders" });
    const service_id = config?.stages[0]?.service_selector?.service_name ?? "";
    assert.equal(await apply(other, servicesOnly("aliased", "alias", toSink)), "created");
    await otherGrpc.call(registry.Register, {
      identity: { service_id, name: "alias", service_type: "SERVICE_TYPE_SOURCE" },
      endpoint: { host: "127.0.0.1", port: sink.port },
    });
    await until("the source takes a record", async () => {
      const response = await fetch(`${other.url}/push/orders`, { method: "POST", body: "{}" });
      await response.body?.cancel();
      return response.ok || undefined;
    });
    const accepted = async (pipeline_id: string): Promise<string | undefined> =>
      (await node.call(admin.GetPipeline, { pipeline_id })).status?.ledger?.accepted;
    await until("the record is counted", async () => await accepted("orders") === "1" || undefined);
    assert.deepEqual([await accepted("aliased"), received], ["0", []]);
  }));

Deno.test("another user who repeats an update does not replace a pipeline that gains built-in steps", () =>
  withScene(async ({ node, owner, otherGrpc }) => {
    for (let round = 0; round < 10; round++) {
      const pipeline_id = `raced-${round}`;
      assert.equal(await apply(owner, servicesOnly(pipeline_id, `shop-${round}`)), "created");
      const { config } = await node.call(admin.GetPipeline, { pipeline_id });
      const repeat = async (): Promise<void> => {
        for (let attempt = 0; attempt < 1_000; attempt++) {
          const request = { pipeline_id, config: { ...config, description: crypto.randomUUID() } };
          const code = await otherGrpc.call(admin.UpdatePipeline, request).then(
            () => Code.OK,
            (error) => error.code,
          );
          const { config: stored } = await node.call(admin.GetPipeline, { pipeline_id });
          if (code === Code.PERMISSION_DENIED || (isApplied && stored?.dead_letter === null)) {
            return;
          }
        }
      };
      let isApplied = false;
      const repeats = Promise.all(Array.from({ length: 8 }, repeat));
      const dead_letter = { service_name: "stdout", builtin: "stdout" };
      await node.call(admin.UpdatePipeline, { pipeline_id, config: { ...config, dead_letter } });
      isApplied = true;
      await repeats;
      const { config: last } = await node.call(admin.GetPipeline, { pipeline_id });
      assert.equal(last?.dead_letter?.builtin, "stdout");
    }
  }));

Deno.test("services, sidecars and pipelines of services stay open to another user", () =>
  withScene(async ({ other, otherGrpc }) => {
    assert.equal(await apply(other, servicesOnly("plain", "shop")), "created");
    assert.equal(await apply(other, servicesOnly("plain", "web")), "updated");
    const plain = { pipeline_id: "plain" };
    const endpoint = { host: "127.0.0.1", port: 1 };
    const responses = [
      await otherGrpc.call(admin.PausePipeline, plain),
      await otherGrpc.call(admin.EnablePipeline, plain),
      await otherGrpc.call(admin.DisablePipeline, plain),
      await otherGrpc.call(admin.DeletePipeline, plain),
      await otherGrpc.call(registry.Register, {
        identity: { service_id: "shop-1", name: "shop", service_type: "SERVICE_TYPE_SOURCE" },
        endpoint,
      }),
      await otherGrpc.call(checkpoint.CommitOffset, {
        source_id: "team/shop",
        offset: 9,
      }),
      await otherGrpc.call(checkpoint.SaveCheckpoint, { service_id: "shop-1", checkpoint_id: "a" }),
      await otherGrpc.call(sidecars.RegisterSidecar, {
        sidecar_id: "pod",
        sidecar_endpoint: "127.0.0.1:1",
      }),
    ];
    assert.deepEqual(responses.map(({ success }) => success), responses.map(() => true));
    await otherGrpc.call(checkpoint.DeleteOffsets, { source_id: "team/shop" });
    for (const path of ["/livez", "/readyz", "/metrics"]) {
      const response = await fetch(other.url + path);
      assert.equal(response.status, 200, await response.text());
    }
  }));

Deno.test("--insecure gives another user full access", () =>
  withScene(async ({ other }) => {
    await makeDeadLetter(other.url);
  }, ["--insecure"]));

Deno.test("another user cannot join through the Raft port", () =>
  withScene(async ({ node, folder }) => {
    const raft = String((await node.process.event("serving")).raft);
    await using relay = await OtherUser.relay(raft);
    const startWorker = (name: string, peer: string, flags: readonly string[]): NodeProcess =>
      NodeProcess.exec([
        ...PROGRAM.command,
        ...["--worker", "--log-format=json", `--peers=${peer}`, `--data-dir=${join(folder, name)}`],
        ...["listen", "raft", "http"].map((port) => `--${port}-addr=127.0.0.1:0`),
        ...flags,
      ], {});
    // With `--insecure` the worker itself accepts the relay.
    await using foreign = startWorker("foreign", relay.address, ["--insecure"]);
    const outcome = await Promise.any([
      node.process.event(/cannot accept/),
      foreign.event("serving"),
    ]);
    assert.match(String(outcome.reason), /another user/);
    await using own = startWorker("own", raft, []);
    await own.event("serving");
    assert.equal((await node.call(admin.GetClusterStatus, {})).nodes.length, 2);
  }));
