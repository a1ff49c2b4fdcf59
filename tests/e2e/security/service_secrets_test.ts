// Secrets in the config of a service.

import assert from "node:assert/strict";
import { status as Code } from "@grpc/grpc-js";
import { join } from "@std/path";
import { HttpApiClient } from "../../support/http_api.ts";
import { withNode, withTempDir } from "../../support/nodes.ts";
import { until } from "../../support/until.ts";
import { GrpcError, UserService } from "../../support/user_services.ts";
import { get, manifestOf } from "./failing_pipeline.ts";

const PASSWORD = "p@ss+of/the-service";
const NESTED = "key-within-a-map";

Deno.test("a service gets the values of references, and the node neither stores nor shows them", () =>
  withTempDir((folder) =>
    withNode(async (node, dataDir) => {
      let received: Readonly<Record<string, string>> | undefined;
      await using service = await UserService.transform(({ transform_config }) => {
        received = transform_config;
        const { password, db } = transform_config;
        throw new GrpcError(Code.UNAVAILABLE, `login with ${password} to ${db} failed`);
      });
      const api = await HttpApiClient.connect(
        `http://${(await node.process.event("serving")).http}`,
      );
      const apply = (config: object): ReturnType<typeof api.call<"POST /api/manifests/apply">> =>
        api.call("POST /api/manifests/apply", {
          manifest: manifestOf("orders", {
            source: { http: {} },
            steps: [{ grpc: { endpoint: `127.0.0.1:${service.port}` }, config }],
            sink: { stdout: {} },
          }),
        });
      const refused = await apply({ password: PASSWORD });
      assert.match(refused.errors[0]?.message ?? "", /write `password: { env: PASSWORD }`/);
      assert.ok(!JSON.stringify(refused).includes(PASSWORD));

      const file = join(folder, "token");
      await Deno.writeTextFile(file, "first-token\n");
      const applied = await apply({
        password: { env: "SERVICE_PASSWORD" },
        token: { file },
        keep: 4,
        db: { password: { env: "NESTED" } },
      });
      assert.equal(applied.pipelines[0]?.action, "created");
      await until("the source takes a record", async () => {
        const response = await fetch(`${api.url}/push/orders`, { method: "POST", body: "{}" });
        await response.body?.cancel();
        return response.ok || undefined;
      });
      const shown = await until("the error shows", async () => {
        const { text } = await get(`${api.url}/api/pipelines/orders`);
        return text.includes("login with") ? text : undefined;
      });
      assert.deepEqual({ ...received }, {
        password: PASSWORD,
        token: "first-token",
        keep: "4",
        db: JSON.stringify({ password: NESTED }),
      });
      await Deno.writeTextFile(file, "second-token\n");
      await until(
        "the service gets the new token",
        () => received?.token === "second-token" || undefined,
      );

      const kept = [shown, node.process.describe()];
      for await (const { name, isFile } of Deno.readDir(dataDir)) {
        if (isFile) kept.push(await Deno.readTextFile(join(dataDir, name)));
      }
      assert.ok(kept.every((text) => !text.includes(PASSWORD) && !text.includes(NESTED)));
    }, { env: { SERVICE_PASSWORD: PASSWORD, NESTED, CONVEYOR_STEPS__PATHS: folder } })
  ));
