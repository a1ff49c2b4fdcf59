// The part of the test of the HTTP API that is about jobs.

import assert from "node:assert/strict";
import type { HttpApiClient } from "../../support/http_api.ts";
import { jobManifest, PERIOD_SOURCE, YEARLY } from "../../support/job_manifests.ts";
import { until } from "../../support/until.ts";

/** Calls each route of jobs. The runs fail, since the source does not exist, and then wait for an hour. */
export async function useJobRoutes(api: HttpApiClient): Promise<void> {
  const id = "yearly";
  const manifest = jobManifest(id, `${YEARLY}, backoff: 1h`, PERIOD_SOURCE);
  const { pipelines: [created] } = await api.call("POST /api/manifests/apply", { manifest });
  assert.deepEqual([created?.action, created?.is_job], ["created", true]);
  const stored = await api.call("GET /api/jobs/{id}/manifest", { id });
  const again = await api.call("POST /api/manifests/validate", { manifest: stored.manifest ?? "" });
  assert.deepEqual(again.pipelines.map(({ action }) => action), ["unchanged"]);

  await api.call("POST /api/jobs/{id}/pause", { id });
  assert.equal((await api.call("GET /api/jobs", {})).jobs[0]?.is_paused, true);
  await api.call("POST /api/jobs/{id}/resume", { id });

  const { revision } = await api.call("GET /api/jobs/{id}", { id });
  const seen = { id, revision, last_run: 0 };
  const { number } = await api.call("POST /api/jobs/{id}/run", seen);
  assert.equal((await api.request("POST /api/jobs/{id}/run", seen)).status, 409);
  await api.call("POST /api/jobs/{id}/backfill", { id, from: "2020-01-01", to: "2022-01-01" });
  const cancelled = await api.call("POST /api/jobs/{id}/cancel", { id, number });
  assert.match(cancelled.message, /^job yearly: backfill cancelled, run 1 /);
  await until("the run has ended", async () => {
    const { last_run } = await api.call("GET /api/jobs/{id}", { id });
    return last_run?.ended_at ?? undefined;
  });
  assert.equal((await api.call("GET /api/runs", { name: id })).runs.length, 1);
  assert.equal((await api.call("GET /api/jobs/{id}/runs/{number}", { id, number })).number, 1);
  await api.call("DELETE /api/jobs/{id}", { id, revision });
}
