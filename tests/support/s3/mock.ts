/** A bucket in memory, with the few requests of S3 that the steps use. */
import { Buffer } from "node:buffer";
import { hash } from "node:crypto";
import { crc32 } from "node:zlib";

// The SDK must never ask a metadata address, or read the credentials of the person who runs the tests.
export const AWS_TEST_ENV = {
  AWS_EC2_METADATA_DISABLED: "true",
  AWS_ACCESS_KEY_ID: "testkey",
  AWS_SECRET_ACCESS_KEY: "testsecret123",
  AWS_CONFIG_FILE: "/nonexistent",
  AWS_SHARED_CREDENTIALS_FILE: "/nonexistent",
};
for (const [name, value] of Object.entries(AWS_TEST_ENV)) Deno.env.set(name, value);

type Stored = { bytes: Buffer; timeMs: number; etag: string; headers: Record<string, string> };

export function s3Error(status: number, code: string, more = ""): Response {
  return new Response(`<Error><Code>${code}</Code><Message>refused</Message>${more}</Error>`, {
    status,
  });
}

const SESSION = "<CreateSessionResult><Credentials><SessionToken>session</SessionToken>" +
  "<SecretAccessKey>s</SecretAccessKey><AccessKeyId>a</AccessKeyId>" +
  "<Expiration>2999-01-01T00:00:00Z</Expiration></Credentials></CreateSessionResult>";

export class MockS3 {
  /** With the suffix `--x-s3`, it has the restrictions of a directory bucket. */
  bucket = "lake";
  readonly objects = new Map<string, Stored>();
  readonly requests: Request[] = [];
  /** Answers in place of the bucket, unless it returns undefined. */
  intercept:
    | ((request: Request) => Promise<Response | undefined> | Response | undefined)
    | undefined;
  /** Bytes of an object after which each response ends. */
  cutAfter = Infinity;
  readonly #server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {}, onError: () => s3Error(500, "InternalError") },
    (request) => this.#answer(request),
  );

  get options(): { bucket: string; endpoint: string } {
    return { bucket: this.bucket, endpoint: `http://127.0.0.1:${this.#server.addr.port}` };
  }

  /** As in S3, times are whole seconds. */
  put(key: string, content: string | Uint8Array, timeMs: number = Date.now(), headers = {}): void {
    const bytes = Buffer.from(content);
    this.objects.set(key, {
      bytes,
      timeMs: timeMs - timeMs % 1_000,
      etag: `"${hash("md5", bytes)}"`,
      headers,
    });
  }

  get keys(): string[] {
    return [...this.objects.keys()].sort();
  }

  lines(prefix = ""): string[] {
    return this.keys.filter((key) => key.startsWith(prefix))
      .flatMap((key) => this.objects.get(key)!.bytes.toString().trimEnd().split("\n"));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#server.shutdown();
  }

  async #answer(request: Request): Promise<Response> {
    const { method, headers, url } = request;
    const body = Buffer.from(await request.arrayBuffer());
    this.requests.push(new Request(url, { method, headers }));
    const intercepted = await this.intercept?.(this.requests.at(-1)!);
    if (intercepted) return intercepted;
    const { pathname, searchParams } = new URL(url);
    const [, bucket, ...rest] = pathname.split("/");
    const key = decodeURIComponent(rest.join("/"));
    const stored = this.objects.get(key);
    if (bucket !== this.bucket) return s3Error(404, "NoSuchBucket");
    if (this.#isDirectory) {
      if (searchParams.has("session")) return new Response(SESSION);
      if (headers.get("x-amz-s3session-token") !== "session") return s3Error(403, "AccessDenied");
      const isUnsupported = headers.has("content-md5") || searchParams.has("start-after") ||
        /[^/]$/.test(searchParams.get("prefix") ?? "");
      if (isUnsupported) return s3Error(501, "NotImplemented");
    }
    if (key === "") return this.#list(searchParams);
    if (method === "DELETE") {
      this.objects.delete(key);
      return new Response(null, { status: 204 });
    }
    if (method === "PUT") {
      const isNewer = [...headers].some((it) =>
        /^x-amz-(checksum|trailer)|aws-chunked/.test(it.join())
      );
      if (isNewer && !this.#isDirectory) return s3Error(400, "InvalidArgument");
      const isIntact = this.#isDirectory
        ? Buffer.from(headers.get("x-amz-checksum-crc32")!, "base64").readUint32BE() === crc32(body)
        : headers.get("content-md5") === hash("md5", body, "base64");
      if (!isIntact) return s3Error(400, "BadDigest");
      if (stored && headers.get("if-none-match") === "*") return s3Error(412, "PreconditionFailed");
      this.put(key, body);
      return new Response();
    }
    if (stored === undefined) return s3Error(404, "NoSuchKey");
    const expectedEtag = headers.get("if-match") ?? stored.etag;
    if (expectedEtag !== stored.etag) return s3Error(412, "PreconditionFailed");
    const [from, to] = headers.get("range")!.match(/\d+/g)!.map(Number) as [number, number];
    const range = { "content-range": `bytes ${from}-${to}/${stored.bytes.length}` };
    const bytes = new Uint8Array(
      stored.bytes.subarray(from, Math.min(to + 1, from + this.cutAfter)),
    );
    return new Response(bytes, { status: 206, headers: { ...stored.headers, ...range } });
  }

  get #isDirectory(): boolean {
    return this.bucket.endsWith("--x-s3");
  }

  #list(query: URLSearchParams): Response {
    const token = query.get("continuation-token");
    const after = token ? token.replace(/^\/\+=/, "") : query.get("start-after") ?? "";
    const keys = (this.#isDirectory ? this.keys.reverse() : this.keys).filter((key) =>
      key.startsWith(query.get("prefix") ?? "") &&
      (this.#isDirectory && token ? key < after : key > after)
    );
    const page = keys.slice(0, Number(query.get("max-keys") ?? 1_000));
    const contents = page.map((key) => {
      const { bytes, timeMs, etag } = this.objects.get(key)!;
      return `<Contents><Key>${
        encodeURIComponent(key).replaceAll("%20", "+")
      }</Key><ETag>${etag}</ETag>` +
        `<Size>${bytes.length}</Size><LastModified>${
          new Date(timeMs).toISOString()
        }</LastModified></Contents>`;
    });
    const next = keys.length > page.length
      ? `<IsTruncated>true</IsTruncated><NextContinuationToken>/+=${
        page.at(-1)
      }</NextContinuationToken>`
      : "";
    return new Response(
      `<ListBucketResult><EncodingType>url</EncodingType>${next}${
        contents.join("")
      }</ListBucketResult>`,
    );
  }
}
