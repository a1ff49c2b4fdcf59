import assert from "node:assert/strict";
import { loadManifests } from "../../../model/manifest/mod.ts";
import { MANIFEST_STEPS } from "../../../engine/catalog/manifest_steps.ts";

const SINK = { sqlite: { path: "db", table: "t", exactlyOnce: true } };

function errorsOf(spec: object): string {
  const content = JSON.stringify({
    ...{ apiVersion: "conveyor.etl/v1", kind: "Pipeline", metadata: { name: "p" } },
    spec: { source: { http: {} }, ..."sinks" in spec ? {} : { sink: SINK }, ...spec },
  });
  const { errors } = loadManifests([{ name: "", content }], MANIFEST_STEPS);
  return errors.map(({ message }) => message).join("\n");
}

Deno.test("exactlyOnce takes the sources whose records keep their ids", () => {
  const kafka = { brokers: ["a:1"], topic: "t" };
  const files = ["a.csv", { path: "a.jsonl", follow: true }, { path: { env: "INPUT" } }];
  const others = [{ http: {} }, { service: "a" }, { kafka }, {
    s3: { bucket: "orders", prefix: "in/" },
  }];
  const streams = ["nats", "redis"].map((it) => ({ [it]: { url: `${it}://a`, stream: "s" } }));
  const socket = { listen: "127.0.0.1:5140" };
  for (const source of [...others, ...streams, { socket }, ...files.map((file) => ({ file }))]) {
    assert.equal(errorsOf({ source }), "");
  }
});

Deno.test("exactlyOnce is refused with the reason", () => {
  const url = { env: "URL" };
  for (
    const [spec, reason] of [
      [{ source: { file: "-" } }, /standard input.* new ids/],
      [{ source: { poll: { url: "http://a" } } }, /source poll get new ids/],
      [{ source: { download: { url: "http://a/b.csv" } } }, /source download get new ids/],
      [{ source: { postgres_changes: { url, tables: ["a"] } } }, /postgres_changes get new ids/],
      [{ whenFull: "dead_letter" }, /whenFull/],
      [{ sinks: [SINK, SINK] }, /the same table/],
      [{ dlq: { sink: SINK } }, /not for dead letters/],
    ] as const
  ) assert.match(errorsOf(spec), reason);
});
