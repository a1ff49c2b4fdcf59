// A pipeline whose errors quote a record.

import assert from "node:assert/strict";
import { until } from "../../support/until.ts";

export const CARD = "card-of-ann";

export function manifestOf(name: string, spec: object): string {
  return JSON.stringify({
    apiVersion: "conveyor.etl/v1",
    kind: "Pipeline",
    metadata: { name },
    spec,
  });
}

/** Each record becomes a dead letter, whose error has the value of `card`. */
export const FAILING = manifestOf("orders", {
  source: { http: {} },
  steps: [{ set: { amount: "int(record.json.card)" } }],
  sink: { stdout: {} },
});

/** The routes with which a client may read the state of that pipeline. */
export const STATE_PATHS: readonly string[] = [
  "pipelines",
  "pipelines/orders",
  "pipelines/orders/history",
  "problems",
  "cluster",
  "dead-letters?pipeline_id=orders",
  "dead-letters/reasons",
].map((path) => `/api/${path}`);

/** The routes that show its payloads, or reveal them by their matches. */
export const PAYLOAD_PATHS: readonly string[] = [
  "dead-letters?pipeline_id=orders&reason=x",
  "dead-letters/orders/orders%2Fsource%2F0%2F1",
  "dead-letters/search?pipeline_id=orders&where=true",
  "pipelines/orders/waiting",
  "pipelines/orders/tap",
].map((path) => `/api/${path}`);

export type Headers = Readonly<Record<string, string>>;

export async function get(
  url: string,
  headers: Headers = {},
): Promise<{ status: number; text: string }> {
  const response = await fetch(url, { headers });
  const isStream = response.headers.get("content-type")?.includes("event-stream");
  if (!isStream) return { status: response.status, text: await response.text() };
  await response.body?.cancel();
  return { status: response.status, text: "" };
}

/** Applies `FAILING`, and waits until its dead letter shows in the state. */
export async function makeDeadLetter(url: string, headers: Headers = {}): Promise<void> {
  const post = async (path: string, body: object): Promise<string> => {
    const init = { method: "POST", body: JSON.stringify(body) };
    const all = { ...headers, "content-type": "application/json" };
    const response = await fetch(url + path, { ...init, headers: all });
    return `${response.status} ${await response.text()}`;
  };
  assert.match(await post("/api/manifests/apply", { manifest: FAILING }), /"created"/);
  await until(
    "the source takes a record",
    async () => (await post("/push/orders", { card: CARD })).startsWith("200") || undefined,
  );
  for (
    const path of ["/api/problems", "/api/pipelines/orders", "/api/dead-letters?pipeline_id=orders"]
  ) {
    await until(
      `${path} quotes the record`,
      async () => (await get(url + path, headers)).text.includes(CARD) || undefined,
    );
  }
}

/** Checks that a client reads the state of the pipeline, but nothing of its record. */
export async function assertSeesNoRecord(url: string, headers: Headers = {}): Promise<void> {
  for (const path of STATE_PATHS) {
    const { status, text } = await get(url + path, headers);
    assert.equal(status, 200, `${path}: ${text}`);
    assert.ok(!text.includes(CARD), `${path}: ${text}`);
  }
  assert.match((await get(`${url}/api/dead-letters/reasons`, headers)).text, /"count": ?1\b/);
  for (const path of PAYLOAD_PATHS) {
    assert.equal((await get(url + path, headers)).status, 403, path);
  }
}
