import assert from "node:assert/strict";
import { join } from "@std/path";
import { AWS_TEST_ENV, MockS3, s3Error } from "../../../tests/support/s3/mock.ts";
import { openSource } from "../../engine/catalog/open_step.ts";
import {
  call,
  record,
  SourceRun,
  testContext,
  withFolder,
  withSink,
} from "../../steps/fixtures_test.ts";
import type { ResumePoint } from "../../steps/step.ts";
import { Bucket } from "./bucket.ts";
import { sortListing } from "./directory_bucket.ts";
import { S3_LIMITS } from "./limits.ts";
import { checkAccess } from "./options.ts";
import { S3_SINK } from "./sink.ts";
import { S3_SOURCE } from "./source.ts";

const { signal } = new AbortController();

async function read(options: object, from?: ResumePoint) {
  const run = new SourceRun(openSource(S3_SOURCE, { ...options }, testContext()), { from });
  await run.finished;
  if (run.error) throw run.error;
  return run;
}

function write(options: object) {
  return withSink(S3_SINK, { ...options }, testContext(), async (sink) => {
    assert.deepEqual(await call(sink, [record(1)]), ["done"]);
  });
}

Deno.test("s3: a renewed credentials file is read by running steps and by new ones", () =>
  withFolder(async (folder) => {
    await using s3 = new MockS3();
    const path = join(folder, "credentials");
    let valid = "";
    const renew = (key: string) =>
      Deno.writeTextFile(
        path,
        `[default]\naws_access_key_id=${valid = key}\naws_secret_access_key=s\n`,
      );
    s3.intercept = ({ headers }) =>
      headers.get("authorization")?.includes(`=${valid}/`)
        ? undefined
        : s3Error(400, "ExpiredToken");
    Deno.env.delete("AWS_ACCESS_KEY_ID");
    Deno.env.set("AWS_SHARED_CREDENTIALS_FILE", path);
    const bucket = new Bucket(s3.options, testContext());
    try {
      await renew("first");
      await withSink(S3_SINK, s3.options, testContext(), async (sink) => {
        await call(sink, [record(1)]);
        await renew("second");
        await call(sink, [record(2)]);
      });
      await bucket.probe("", signal);
      await renew("third");
      assert.deepEqual((await read(s3.options)).payloads, ["1", "2"]);
      valid = "none";
      await assert.rejects(bucket.probe("", signal), /ExpiredToken.*renew the credentials/);
      await renew("fourth");
      await bucket.probe("", signal);
    } finally {
      bucket.close();
      for (const [name, value] of Object.entries(AWS_TEST_ENV)) Deno.env.set(name, value);
    }
  }));

Deno.test("s3: a public bucket gets unsigned requests", async () => {
  await using s3 = new MockS3();
  s3.put("a.jsonl", "1\n");
  assert.deepEqual((await read({ ...s3.options, anonymous: true })).payloads, ["1"]);
  assert.deepEqual(s3.requests.map((it) => it.headers.has("authorization")), [false, false]);
  s3.intercept = () => s3Error(403, "AccessDenied");
  await assert.rejects(read({ ...s3.options, anonymous: true }), /remove anonymous/);
});

Deno.test("s3: every request accepts the charges of a requester-pays bucket", async () => {
  await using s3 = new MockS3();
  s3.intercept = ({ headers }) =>
    headers.get("x-amz-request-payer") === "requester" ? undefined : s3Error(403, "AccessDenied");
  await assert.rejects(read(s3.options), /set requesterPays: true/);
  await write({ ...s3.options, requesterPays: true });
  assert.deepEqual((await read({ ...s3.options, requesterPays: true })).payloads, ["1"]);
});

Deno.test("s3: a bucket that demands encryption names the option, and gets the headers", async () => {
  await using s3 = new MockS3();
  const name = "x-amz-server-side-encryption";
  s3.intercept = ({ method, headers }) =>
    method === "PUT" && !headers.has(name) ? s3Error(403, "AccessDenied") : undefined;
  const bucket = new Bucket(s3.options, testContext());
  const content = { size: 0, md5: "", read: () => ReadableStream.from<Uint8Array>([]) };
  await assert.rejects(bucket.create("a", content, "text/plain", signal), /or set encryption if/);
  bucket.close();
  await write({ ...s3.options, encryption: "aws:kms", kmsKeyId: "alias/lake" });
  const { headers } = s3.requests.at(-1)!;
  assert.equal(headers.get(name), "aws:kms");
  assert.equal(headers.get(`${name}-aws-kms-key-id`), "alias/lake");
});

Deno.test("s3: options of access that contradict each other are refused", () => {
  const pathsOf = (written: Record<string, unknown>) => checkAccess(written).map((it) => it.path);
  assert.deepEqual(pathsOf({ anonymous: true, credentials: {} }), ["anonymous"]);
  assert.deepEqual(pathsOf({ anonymous: true, requesterPays: true }), ["anonymous"]);
  assert.deepEqual(pathsOf({ kmsKeyId: "k" }), ["kmsKeyId"]);
  assert.deepEqual(pathsOf({ encryption: "aws:kms", kmsKeyId: "k" }), []);
});

Deno.test("s3: a directory bucket is written, and read in order from any position", async () => {
  await using s3 = new MockS3();
  s3.bucket = "lake--use1-az4--x-s3";
  await write({ ...s3.options, prefix: "in/out-" });
  assert.deepEqual(s3.lines(), ["1"]);
  for (let i = 0; i < 1_000; i++) s3.put(`in/n${i}`, "ignored");
  for (const name of ["m1", "m2", "m3"]) s3.put(`in/${name}.jsonl`, `"${name}"\n`);
  const options = { ...s3.options, prefix: "in/m" };
  const { payloads, records } = await read(options);
  assert.deepEqual(payloads, ['"m1"', '"m2"', '"m3"']);
  assert.deepEqual((await read(options, records[1])).payloads, ['"m3"']);
});

Deno.test("s3: the listing of a directory bucket has a limit", async () => {
  const objects = new Array(1_000).fill({ key: "a" });
  const pages = new Array(S3_LIMITS.directoryObjects / objects.length).fill({ objects });
  const sorted = await sortListing(ReadableStream.from(pages), "", undefined);
  assert.equal(sorted.at(-1).objects.length, S3_LIMITS.directoryObjects);
  const more = ReadableStream.from([...pages, { objects: [{ key: "b" }] }]);
  await assert.rejects(sortListing(more, "", undefined), /use a longer prefix/);
});
