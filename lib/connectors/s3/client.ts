/** The SDK's client for a bucket. Only `import()` loads this file. */
import { S3Client, type S3ClientConfig } from "@aws-sdk/client-s3";
import { VerifyingAgent } from "../../base/https/mod.ts";
import type { StepContext } from "../../steps/step.ts";
import { forOtherOrigins, toClientTls } from "../../steps/tls_option.ts";
import { concernsCredentials } from "./errors.ts";
import { type BucketOptions, findEndpoint, tlsFieldsOf } from "./options.ts";

type Http = {
  path: string;
  readonly hostname: string;
  readonly port?: number;
  readonly headers: Record<string, string>;
};

/** The default of the SDK. */
const MAX_SOCKETS = 50;
const QUIET = { debug() {}, info() {}, warn() {}, error() {} };

/** The SDK has no setting for unsigned requests. */
const ANONYMOUS: S3ClientConfig = {
  credentials: { accessKeyId: "", secretAccessKey: "" },
  signer: { sign: (request) => Promise.resolve(request) },
};

export class Client {
  readonly #config: S3ClientConfig;
  #current: S3Client;
  /** `host:port` of the store. The providers of credentials use the same agent for other servers. */
  readonly #addresses = new Set<string>();

  constructor(options: BucketOptions, context: StepContext) {
    const tls = toClientTls(tlsFieldsOf(options, context), "tls");
    const httpsAgent = new VerifyingAgent({
      tlsFor: (host, port) => this.#addresses.has(`${host}:${port}`) ? tls : forOtherOrigins(tls),
      usesProxy: false,
      keepAlive: true,
      maxSockets: MAX_SOCKETS,
    });
    this.#config = { ...configOf(options, context), requestHandler: { httpsAgent } };
    this.#current = createClient(this.#config, this.#addresses);
  }

  /** After a refusal, repeats `request` once if the node's credentials have been renewed. */
  async run<T>(request: (client: S3Client) => Promise<T>): Promise<T> {
    const used = this.#current;
    try {
      return await request(used);
    } catch (error) {
      if (this.#config.credentials !== undefined || !concernsCredentials(error)) throw error;
      // A client keeps credentials without an expiry for good. Other requests still use its connections.
      const { requestHandler } = used.config;
      if (this.#current === used) {
        this.#current = createClient({ ...this.#config, requestHandler }, this.#addresses);
      }
      const renewed = this.#current;
      if (await credentialsOf(renewed) === await credentialsOf(used)) throw error;
      return await request(renewed);
    }
  }

  close(): void {
    this.#current.destroy();
  }
}

function configOf(options: BucketOptions, context: StepContext): S3ClientConfig {
  const { endpoint, region, pathStyle, credentials, anonymous } = options;
  const isOther = findEndpoint(options, context) !== undefined;
  const usual = region === undefined ? new S3Client({ logger: QUIET }).config.region : undefined;
  return {
    ...endpoint && { endpoint },
    ...anonymous && ANONYMOUS,
    ...credentials && { credentials: { ...credentials } as never },
    region: region ?? (() => usual!().catch(() => "us-east-1")),
    forcePathStyle: pathStyle ?? isOther,
    // Compatible stores refuse the newer checksums and their chunked bodies. `Content-MD5` protects an upload.
    requestChecksumCalculation: "WHEN_REQUIRED",
    responseChecksumValidation: "WHEN_REQUIRED",
    expectContinueHeader: false,
    logger: QUIET,
  };
}

/** Adds the address of each request to `addresses`. */
function createClient(config: S3ClientConfig, addresses: Set<string>): S3Client {
  // The providers of credentials get this setting. Without it, a process reads `~/.aws` once.
  const uncached = { ...config, ignoreCache: true };
  const client = new S3Client(uncached);
  client.middlewareStack.add((next) => async (args) => {
    const { hostname, port = 443 } = args.request as Http;
    addresses.add(`${hostname.replace(/^\[|\]$/g, "")}:${port}`);
    // Otherwise a store may unpack an object, whose ranges then do not fit its size.
    (args.request as Http).headers["accept-encoding"] = "identity";
    const result = await next(args);
    const { date = "" } = (result.response as Http).headers;
    Object.assign(result.output ?? {}, { dateMs: Date.parse(date) });
    return result;
  }, { step: "deserialize" });
  client.middlewareStack.add((next) => (args) => {
    // If the endpoint of a directory bucket is an IP address, the SDK puts a slash before each key.
    const request = args.request as Http;
    request.path = request.path.replace(/^(\/[^/]+--xa?-s3\/)\//, "$1");
    return next(args);
  }, { step: "build" });
  return client;
}

async function credentialsOf(client: S3Client): Promise<string> {
  const { accessKeyId, secretAccessKey, sessionToken } = await client.config.credentials();
  return [accessKeyId, secretAccessKey, sessionToken].join();
}
