// Built-in steps of a node that authenticates its clients.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { PROTOS, withTempDir } from "../../support/nodes.ts";
import { withSecureNode } from "../../support/secure_node.ts";
import { until } from "../../support/until.ts";

const MANIFEST = `
apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: orders }
spec:
  source: { http: {} }
  sink: { stdout: {} }
`;

Deno.test("an HTTP source without a token of its own takes records from clients with the role source", () =>
  withTempDir(async (folder) => {
    await Deno.writeTextFile(join(folder, "orders.yaml"), MANIFEST);
    await withSecureNode(async (node) => {
      const tokenOf = (name: string, role: "ROLE_SOURCE" | "ROLE_VIEWER", only: string[] = []) =>
        node.createToken({ name, role, only });
      const shop = await tokenOf("shop", "ROLE_SOURCE", ["orders*"]);
      const other = await tokenOf("other", "ROLE_SOURCE", ["users*"]);
      const viewer = await tokenOf("viewer", "ROLE_VIEWER");
      using client = Deno.createHttpClient({ caCerts: [await Deno.readTextFile(node.client.ca)] });
      const push = async (token?: string, headers = {}) => {
        const response = await fetch(`https://${node.httpAddress}/push/orders`, {
          client,
          method: "POST",
          body: '{"id": "order-7"}',
          ...(token !== undefined && { headers: { ...headers, authorization: `Bearer ${token}` } }),
        });
        await response.body?.cancel();
        return response.status;
      };
      await until("the source takes records", async () => await push(shop) === 200 || undefined);
      assert.deepEqual([await push(), await push(viewer), await push(other)], [401, 403, 403]);
      const { events: [refusal] } = await node.call(PROTOS.access.ListAuditEvents, {});
      assert.deepEqual([refusal?.client, refusal?.method], ["other", "/push/orders"]);
      assert.equal(await push(shop, { "sec-fetch-site": "cross-site" }), 403);
    }, [`--pipelines=${folder}`]);
  }));
