// A Python client uses a node through reflection, without generated code.

import assert from "node:assert/strict";
import { fromFileUrl } from "@std/path";
import { PYTHON_WITH_GRPC } from "../conformance/languages.ts";
import { needs } from "../support/needs/mod.ts";
import { runCommand } from "../support/nodes.ts";
import { ADMIN_TOKEN, withSecureNode } from "../support/secure_node.ts";

const SCRIPT = fromFileUrl(new URL("./python_client.py", import.meta.url));

Deno.test("a Python client registers, lists, watches and checks health with TLS and a token", async () => {
  await needs("python-grpc");
  await withSecureNode(async (node) => {
    const { ca, cert, key } = node.client;
    const args = [node.grpcAddress, ca, cert, key, ADMIN_TOKEN];
    const { code, stdout, stderr } = await runCommand([PYTHON_WITH_GRPC, SCRIPT, ...args]);
    assert.equal(code, 0, stderr);
    assert.deepEqual(JSON.parse(stdout), {
      services: [
        "conveyor_etl.access.AccessControl",
        "conveyor_etl.backup.BackupService",
        "conveyor_etl.checkpoint.CheckpointService",
        "conveyor_etl.job.JobService",
        "conveyor_etl.registry.ServiceRegistry",
        "conveyor_etl.router.RouterAdmin",
        "conveyor_etl.sidecar.SidecarCoordinator",
        "conveyor_etl.source.SourceRouter",
        "grpc.health.v1.Health",
        "grpc.reflection.v1.ServerReflection",
        "grpc.reflection.v1alpha.ServerReflection",
      ],
      registered: true,
      watched: [
        ["EVENT_TYPE_ADDED", "python-1"],
        ["EVENT_TYPE_BOOKMARK", null],
        ["EVENT_TYPE_ADDED", "python-2"],
      ],
      listed: ["python-1", "python-2"],
      health: "SERVING",
      refused: "INVALID_ARGUMENT",
    });
  });
});
