import assert from "node:assert/strict";
import type { StageAssignment } from "../../../../../proto/gen/conveyor_etl/sidecar/StageAssignment.ts";
import { withServer } from "../../fixtures_test.ts";

Deno.test("explain shows the target of each sidecar with its reason", () =>
  withServer(async (server, runOnServer) => {
    const hosts = [
      { sidecar_id: "a" },
      { sidecar_id: "b", hindrance: "STAGE_HINDRANCE_LEASE_LAPSED" as const },
    ];
    const explanation = (sidecar_id: string, target: StageAssignment | null, text: string) => ({
      sidecar_id,
      target: target && { stage_id: "mask", ...target },
      text,
    });
    server.explanationPages = [
      {
        pipeline_enabled: true,
        hosts,
        host_count: 3,
        explanations: [explanation("a", { local_endpoint: "127.0.0.1:1" }, "local service")],
        next: "1",
      },
      {
        pipeline_enabled: true,
        hosts,
        host_count: 3,
        explanations: [
          explanation("b", { remote_sidecar: { sidecar_id: "a", endpoint: "a:7" } }, "only host"),
          explanation("c", null, "no host"),
        ],
      },
    ];
    assert.equal(
      (await runOnServer("explain", "clean", "mask")).out,
      `SIDECAR   TARGET        REASON
a         127.0.0.1:1   local service
b         a (a:7)       only host
c         none          no host

HOST   AVAILABLE
a      yes
b      no: lease expired

and 1 more host
`,
    );
    const json = JSON.parse((await runOnServer("explain", "clean", "mask", "-o", "json")).out);
    assert.deepEqual(
      json.sidecars.map((one: { sidecar_id: string; target: unknown }) => [
        one.sidecar_id,
        one.target === null,
      ]),
      [["a", false], ["b", false], ["c", true]],
    );
    assert.match(
      (await runOnServer("explain", "clean", "mask", "-o", "yaml")).out,
      /^pipeline_id: clean\nstage_id: mask\nenabled: true\n/,
    );

    server.explanationPages = [{ pipeline_enabled: false }];
    assert.equal(
      (await runOnServer("explain", "clean", "mask", "c")).out,
      "the pipeline is disabled, so it is not assigned to sidecars\n\nno sidecar hosts this service\n",
    );
    server.explanationPages = [];
    assert.match(
      (await runOnServer("explain", "clean", "nope")).err,
      /NOT_FOUND: stage not found\n$/,
    );
    assert.equal((await runOnServer("explain", "clean")).code, 2);
  }));
