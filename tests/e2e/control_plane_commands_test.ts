// `call`, and checkpoints and watermarks by command, on a node with TLS and tokens.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { parse } from "@std/yaml";
import { run } from "../../lib/app/cli/fixtures_test.ts";
import { PROTOS, runProgram } from "../support/nodes.ts";
import { ADMIN_TOKEN, withSecureNode } from "../support/secure_node.ts";
import { assertMode } from "../support/file_modes.ts";
import { needs } from "../support/needs/mod.ts";

const LAST = "18446744073709551615";

Deno.test("the commands of the control plane", (t) =>
  withSecureNode(async (node) => {
    const env = {
      // Nothing listens on the first address.
      CONVEYOR_SERVER: `127.0.0.1:1,${node.grpcAddress}`,
      CONVEYOR_TLS__CA: node.client.ca,
      CONVEYOR_TLS__CERT: node.client.cert,
      CONVEYOR_TLS__KEY: node.client.key,
      CONVEYOR_TOKEN: ADMIN_TOKEN,
    };
    const cli = (...args: string[]) => run(args, { env, readFile: Deno.readTextFileSync });
    const ok = async (...args: string[]) => {
      const { code, out, err } = await cli(...args);
      assert.equal(code, 0, err);
      return out;
    };
    const call = (method: string, request: object) => ok("call", method, JSON.stringify(request));
    const list = async (resource: string, ...args: string[]): Promise<Record<string, unknown>[]> =>
      JSON.parse(await ok("get", resource, ...args, "-o", "json"))[resource];

    await t.step("a node accepts the examples of the common methods", async () => {
      for (
        const method of [
          "Register",
          "GetServiceEndpoints",
          "RegisterSidecar",
          "CommitOffset",
          "ReportWatermark",
          "SaveCheckpoint",
        ]
      ) {
        await ok("call", method, await ok("call", method, "--example"));
      }
    });

    await t.step("the data of a checkpoint comes back byte for byte", async () => {
      const data = randomBytes(3_000_000);
      const source_offsets = { shop: { offsets: { 7: LAST } } };
      await call("SaveCheckpoint", {
        service_id: "big",
        data: data.toString("base64"),
        source_offsets,
      });
      const [listed] = await list("checkpoints", "big");
      assert.equal(listed?.data_bytes, data.length);
      assert.deepEqual(listed.offsets, [{ source_id: "shop", partition: 7, offset: LAST }]);

      const file = `${node.dir}/saved`;
      await ok("get", "checkpoints", "big", "--save", file);
      const missing = await cli("get", "checkpoints", "none", "--save", file);
      assert.deepEqual([missing.code, missing.err], [1, 'service "none" has no checkpoint\n']);
      assert.ok(data.equals(await Deno.readFile(file)));
      assert.equal((await cli("get", "checkpoints", "big", "--save", node.dir)).code, 2);
    });

    await t.step("a list has all pages, and only what the token may read", async () => {
      const ids = ["team/a", "team/b", "team/c"];
      const offsets = Object.fromEntries(Array.from({ length: 3_000 }, (_, i) => [i, i]));
      for (const service_id of [...ids, "teams"]) {
        await call("SaveCheckpoint", { service_id, source_offsets: { shop: { offsets } } });
      }
      assert.equal(
        (await node.call(PROTOS.checkpoint.ListCheckpoints, { name: "team" })).next,
        "team/b",
      );
      const idsOf = async (...args: string[]) =>
        (await list("checkpoints", ...args)).map((it) => it.service_id);
      assert.deepEqual(await idsOf("team"), ids);
      const token = await node.createToken({ name: "team", role: "ROLE_VIEWER", only: ["team/*"] });
      assert.deepEqual(await idsOf("--token", token), ids);
      const refused = await cli(
        "call",
        "GetCheckpoint",
        '{"service_id":"teams"}',
        "--token",
        token,
      );
      assert.match(refused.err, /^PERMISSION_DENIED/);
    });

    await t.step("watermarks keep their digits, and the earliest is marked", async () => {
      const early = {
        source_id: "s",
        partition: 1,
        position: LAST,
        timestamp: "2026-01-01T00:00:00.000000001Z",
      };
      const late = {
        source_id: "s",
        partition: 0,
        position: "1",
        timestamp: "2026-01-02T00:00:00Z",
      };
      for (const watermark of [early, late]) await call("ReportWatermark", { watermark });
      assert.deepEqual(await list("watermarks", "s"), [{ ...late, is_lowest: false }, {
        ...early,
        is_lowest: true,
      }]);
    });

    await t.step("a pipeline selects what its services have stored", async () => {
      const manifest = `${node.dir}/orders.yaml`;
      await Deno.writeTextFile(
        manifest,
        `apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: orders }
spec: { source: { service: shop }, steps: [{ service: vat }], sink: { service: lake } }`,
      );
      await ok("apply", "-f", manifest);
      await call("CommitOffset", { source_id: "other", offset: 1 });
      const idsOf = (...args: string[]) =>
        Promise.all(
          ["checkpoints", "offsets", "watermarks"].map(async (resource) =>
            (await list(resource, "orders", ...args)).map((it) => it.service_id ?? it.source_id)
          ),
        );
      const all = [["vat-1"], ["shop"], ["shop"]];
      assert.deepEqual(await idsOf(), all);
      assert.deepEqual(await idsOf("vat-1", "shop"), all);

      const tokens = [
        { name: "own", role: "ROLE_VIEWER", only: ["orders"], expected: all },
        { name: "foreign", role: "ROLE_VIEWER", only: ["other"], expected: [[], [], []] },
        { name: "source", role: "ROLE_SOURCE", only: [], expected: [[], [], []] },
      ] as const;
      for (const { name, role, only, expected } of tokens) {
        const token = await node.createToken({ name, role, only: [...only] });
        assert.deepEqual(await idsOf("--token", token), expected, name);
      }
    });

    await t.step("saving a checkpoint touches no other file", async () => {
      const file = `${node.dir}/state`;
      await Deno.writeTextFile(file, "old", { mode: 0o600 });
      await Deno.writeTextFile(`${file}.part`, "mine", { mode: 0o644 });
      await ok("get", "checkpoints", "vat-1", "--save", file);
      assert.equal(await Deno.readTextFile(file), "state");
      assert.equal(await Deno.readTextFile(`${file}.part`), "mine");
      const { code, err } = await cli("get", "checkpoints", "vat-1", "--save", `${node.dir}/no/x`);
      assert.equal(code, 1);
      assert.equal(err, `cannot write ${node.dir}/no/x: its directory does not exist; create it\n`);
      await assertMode(file, 0o600);
    });

    await t.step("--save - writes only the data, and not to a terminal", async () => {
      const args = ["get", "checkpoints", "vat-1", "--save", "-"];
      assert.equal(await ok(...args), "state");
      const refused = await run(args, { isTerminal: true });
      assert.deepEqual([refused.code, refused.out], [2, ""]);
      assert.match(refused.err, /standard output is a terminal/);
      await needs("posix-files");
      const special = await runProgram(["get", "checkpoints", "vat-1", "--save", "/dev/stdout"]);
      assert.match(special.stderr, /^--save: must be a regular file, or - for standard output/);
    });

    await t.step("call checks the health, and reports a deadline in plain words", async () => {
      assert.equal(JSON.parse(await ok("call", "grpc.health.v1.Health/Check")).status, "SERVING");
      const { err } = await cli("call", "WatchServices", "--timeout", "0.3");
      assert.match(err, /^DEADLINE_EXCEEDED: deadline exceeded( after [\d.]+ s)?\n$/i);
    });

    await t.step("no output has a character that controls a terminal", async () => {
      const name = "a\u202eb";
      const labels = { note: "\x1b[2J\x9b2J\x7f\x85\r" };
      const identity = { service_id: name, name, service_type: "SERVICE_TYPE_SINK" };
      await call("Register", { identity, endpoint: { host: "h", port: 1 }, metadata: { labels } });
      await call("SaveCheckpoint", { service_id: name, checkpoint_id: name });
      const commands = [
        ...["services", "checkpoints"].flatMap((resource) =>
          ["table", "json", "yaml"].map((format) => ["get", resource, name, "-o", format])
        ),
        ["call", "ListServices"],
        ["call", "Register", JSON.stringify({ [labels.note]: 1 })],
        ["get", "checkpoints", name, "--save", `${node.dir}/escaped`],
        ["delete", "checkpoint", name],
      ];
      for (const args of commands) {
        const { out, err } = await cli(...args);
        assert.match(out + err, /\\u/, args.join(" "));
        assert.doesNotMatch(out + err, /(?!\n)\p{C}/u, args.join(" "));
      }
      const services = await list("services", name);
      assert.deepEqual((services[0]?.metadata as { labels: unknown }).labels, labels);
      assert.deepEqual(parse(await ok("get", "services", name, "-o", "yaml")), { services });
    });
  }));
