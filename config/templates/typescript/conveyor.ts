/**
 * Connects a function to the router. You need not change this file.
 *
 * It registers the service, renews its lease with heartbeats, answers health checks, and finishes its
 * work before it stops. Environment variables:
 *
 * CONVEYOR_SERVER   nodes of the router, separated by commas; the default is 127.0.0.1:50051
 * CONVEYOR_TOKEN    token, if the router requires one
 * CONVEYOR_TLS__CA, CONVEYOR_TLS__CERT, CONVEYOR_TLS__KEY   files, if the router uses TLS
 * SERVICE_ADDR      where the router reaches this service; the default is 127.0.0.1 with a free port
 */
import {
  Client,
  type ClientDuplexStream,
  credentials,
  loadPackageDefinition,
  Metadata,
  type sendUnaryData,
  Server,
  ServerCredentials,
  type ServerUnaryCall,
  type ServerWritableStream,
  type ServiceDefinition,
  status as Code,
} from "@grpc/grpc-js";
import { loadFileDescriptorSetFromBuffer } from "@grpc/proto-loader";
import { Buffer } from "node:buffer";
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import process from "node:process";
import { unescape } from "node:querystring";
import { setImmediate } from "node:timers";
import { setTimeout as sleep } from "node:timers/promises";

const HEARTBEAT_SECONDS = 5;
/** The lease of three heartbeats leaves time to try the other nodes. */
const HEARTBEAT_TIMEOUT_MS = 3_000;
const RETRY_MS = 500;
const STOP_SECONDS = 20;
const BATCH_RECORDS = 500;
const WINDOW_RECORDS = 5_000;
const CHANNEL_OPTIONS = {
  // Pings end the streams to a node that hangs.
  "grpc.keepalive_time_ms": 5_000,
  "grpc.keepalive_timeout_ms": 5_000,
  "grpc.max_reconnect_backoff_ms": 2_000,
  // A failed call is repeated at the next node instead.
  "grpc.enable_retries": 0,
};

/** The messages and services of the router, as protoc describes them. */
const DESCRIPTORS = "{{descriptors}}";

export type Json = null | boolean | number | string | Json[] | { [member: string]: Json };

// deno-lint-ignore no-explicit-any -- messages are plain objects, as the .proto files describe them
type Message = any;
type Handler = (request: Message) => Promise<Message> | Message;

const OPTIONS = { keepCase: true, longs: Number, enums: String, defaults: true, oneofs: true };
/** Maps are lists of `{ key, value }`. */
const packages: Message = loadPackageDefinition(
  loadFileDescriptorSetFromBuffer(Buffer.from(DESCRIPTORS, "base64"), OPTIONS),
);

/** For example `registry.ServiceRegistry`. */
function definition(service: string): ServiceDefinition {
  const [group = "", name = ""] = service.split(".");
  return packages.conveyor_etl[group][name].service;
}

/**
 * `transform` gets the JSON payload of a record. It returns the new one, a list of them, or undefined to
 * drop the record. An error makes the record fail.
 */
export async function runTransform<Input = Message>(
  name: string,
  transform: (payload: Input) => unknown,
): Promise<void> {
  let hasReturnedNothing = false;
  const process = async (record: Message) => {
    const output = await transform(JSON.parse(record.payload));
    if (output === undefined) {
      if (!hasReturnedNothing) {
        log("the transform returned nothing, so the record is filtered out (this is logged once)");
      }
      hasReturnedNothing = true;
      return { status: "TRANSFORM_STATUS_FILTERED" };
    }
    const payloads: unknown[] = Array.isArray(output) ? output : [output];
    const output_records = payloads.map((payload, number) => {
      const idempotency_key = payloads.length > 1
        ? Buffer.concat([record.id.idempotency_key, Buffer.from(`/${number}`)])
        : record.id.idempotency_key;
      return { ...record, id: { ...record.id, idempotency_key }, payload: encode(payload) };
    });
    const status = Array.isArray(output) ? "TRANSFORM_STATUS_SPLIT" : "TRANSFORM_STATUS_SUCCESS";
    return { status, output_records };
  };
  const ProcessBatch = async ({ input_batch: { batch_id, records } }: Message) => {
    const results: Message[] = [];
    for (const record of records) {
      const result = await process(record).catch((error: unknown) => {
        log(`record ${record.id.sequence_number} failed: ${(error as Error)?.stack ?? error}`);
        return { status: "TRANSFORM_STATUS_ERROR", error_message: describe(error) };
      });
      results.push({ original_id: record.id, ...result });
    }
    return { batch_id, results };
  };
  await new Service(name, "TRANSFORM").run({
    "transform.TransformService": {
      ProcessBatch,
      GetCapabilities: () => ({ transform_id: name }),
    },
  });
}

/** The error with the innermost line of this project that led to it. */
function describe(error: unknown): string {
  const [, ...frames] = String((error as Error)?.stack).split(new URL(".", import.meta.url).href);
  const place = frames.map((frame) => /^[^:]+:\d+/.exec(frame)?.[0])
    .find((it) => !it?.startsWith("conveyor.ts"));
  return place === undefined ? String(error) : `${error} (${place})`;
}

/**
 * `write` gets a list of JSON payloads, in order. After an error they are sent again, so that a payload can
 * arrive twice.
 */
export async function runSink<Input = Message>(
  name: string,
  write: (payloads: Input[]) => unknown,
): Promise<void> {
  const WriteBatch = async ({ batch: { batch_id, records } }: Message) => {
    let outcome: Message = { success: true };
    try {
      await write(records.map(({ payload }: Message) => JSON.parse(payload)));
    } catch (error) {
      log(`${records.length} records failed: ${error}`);
      outcome = { success: false, error: String(error), retryable: true };
    }
    const results = records.map(({ id }: Message) => ({ record_id: id, ...outcome }));
    const status = outcome.success ? "WRITE_STATUS_SUCCESS" : "WRITE_STATUS_FAILED";
    return { batch_id, status, results };
  };
  await new Service(name, "SINK").run({ "sink.SinkService": { WriteBatch } });
}

/**
 * `read(after)` yields the payloads that follow number `after`: the first one has the number `after + 1`. It
 * is called again after a failure, and must then yield the same payloads.
 */
export async function runSource(
  name: string,
  read: (after: number) => AsyncIterable<unknown> | Iterable<unknown>,
): Promise<void> {
  const service = new Service(name, "SOURCE");
  void pushAll(service, read);
  await service.run({});
}

function encode(payload: unknown): Buffer {
  return Buffer.from(JSON.stringify(payload));
}

function log(text: string): void {
  console.error(`${new Date().toISOString()} ${text}`);
}

function readFile(variable: string): Buffer | null {
  const path = process.env[variable];
  return path ? readFileSync(path) : null;
}

function connect(address: string): Client {
  const [ca, key, cert] = ["CA", "KEY", "CERT"].map((part) => readFile(`CONVEYOR_TLS__${part}`));
  const isSecure = ca || key || cert;
  return new Client(
    address,
    isSecure ? credentials.createSsl(ca, key, cert) : credentials.createInsecure(),
    CHANNEL_OPTIONS,
  );
}

/** The nodes of the router. After a failed call, the next call goes to the next node. */
class Router {
  readonly #clients = (process.env.CONVEYOR_SERVER ?? "127.0.0.1:50051").split(",")
    .map((address) => connect(address.trim()));
  readonly #metadata = new Metadata();
  #current = 0;

  constructor() {
    const token = process.env.CONVEYOR_TOKEN;
    if (token) this.#metadata.set("authorization", `Bearer ${token}`);
  }

  get size(): number {
    return this.#clients.length;
  }

  /** Calls a method such as `registry.ServiceRegistry/Register`. */
  call(method: string, request: Message, timeoutMs = 10_000): Promise<Message> {
    const [service = "", name = ""] = method.split("/");
    const { path, requestSerialize, responseDeserialize } = definition(service)[name] as Message;
    const node = this.#current;
    return new Promise((resolve, reject) => {
      this.#clients[node]!.makeUnaryRequest(
        path,
        requestSerialize,
        responseDeserialize,
        request,
        this.#metadata,
        { deadline: Date.now() + timeoutMs },
        (error, response) => {
          if (!error) return resolve(response);
          this.#skip(node);
          reject(error);
        },
      );
    });
  }

  open(method: string, timeoutMs = Infinity): ClientDuplexStream<Message, Message> {
    const [service = "", name = ""] = method.split("/");
    const { path, requestSerialize, responseDeserialize } = definition(service)[name] as Message;
    const node = this.#current;
    const stream = this.#clients[node]!.makeBidiStreamRequest(
      path,
      requestSerialize,
      responseDeserialize,
      this.#metadata,
      { deadline: Date.now() + timeoutMs },
    );
    return stream.on("error", () => this.#skip(node));
  }

  /** Several calls can fail at one node, and must not skip the next one too. */
  #skip(node: number): void {
    if (this.#current === node) this.#current = (node + 1) % this.size;
  }
}

/** A registered service. */
class Service {
  readonly id: string;
  readonly name: string;
  readonly router = new Router();
  readonly #kind: string;
  readonly #stop = new AbortController();
  #endpoint = { host: "127.0.0.1", port: 0 };

  constructor(name: string, kind: string) {
    this.name = name;
    this.#kind = kind;
    this.id = `${name}-${randomUUID().slice(0, 8)}`;
  }

  get stopped(): AbortSignal {
    return this.#stop.signal;
  }

  stop(): void {
    this.#stop.abort();
  }

  /** Resolves early when the service stops. */
  async wait(ms: number): Promise<void> {
    await sleep(ms, undefined, { signal: this.stopped }).catch(() => {});
  }

  /** Serves until the process gets a signal. */
  async run(services: Record<string, Record<string, Handler>>): Promise<void> {
    for (const signal of ["SIGINT", "SIGTERM"] as const) process.on(signal, () => this.stop());
    const server = new Server();
    for (const [service, methods] of Object.entries(services)) {
      server.addService(definition(service), handlers(this.id, methods));
    }
    server.addService(HEALTH, healthHandlers(this.stopped));
    const address = process.env.SERVICE_ADDR ?? "127.0.0.1:0";
    const port = await new Promise<number>((resolve, reject) => {
      server.bindAsync(address, ServerCredentials.createInsecure(), (error, port) => {
        error ? reject(error) : resolve(port);
      });
    });
    this.#endpoint = { host: address.replace(/:\d+$/, ""), port };
    await this.#stayRegistered();
    log("stopping");
    await Promise.race([
      new Promise<void>((resolve) => server.tryShutdown(() => resolve())),
      sleep(STOP_SECONDS * 1_000, undefined, { ref: false }),
    ]);
    process.exit(0);
  }

  async #stayRegistered(): Promise<void> {
    let ids: Message;
    while (!this.stopped.aborted) {
      try {
        if (ids === undefined || !await this.#sendHeartbeat(ids)) ids = await this.#register();
        await this.wait(HEARTBEAT_SECONDS * 1_000);
      } catch (error) {
        log(`a node of the router is not available: ${(error as Error).message}`);
        await this.wait(RETRY_MS);
      }
    }
    if (ids !== undefined) await this.#deregister(ids);
  }

  async #register(): Promise<Message> {
    const { registration_id } = await this.router.call("registry.ServiceRegistry/Register", {
      identity: {
        service_id: this.id,
        name: this.name,
        service_type: `SERVICE_TYPE_${this.#kind}`,
      },
      endpoint: this.#endpoint,
      heartbeat_interval: { seconds: HEARTBEAT_SECONDS },
    });
    log(`registered ${this.name} at ${this.#endpoint.host}:${this.#endpoint.port}`);
    return { service_id: this.id, registration_id };
  }

  /** Returns false if the lease has expired. Each heartbeat has its own stream, for the timeout. */
  #sendHeartbeat(ids: Message): Promise<boolean> {
    const stream = this.router.open("registry.ServiceRegistry/Heartbeat", HEARTBEAT_TIMEOUT_MS);
    return new Promise((resolve, reject) => {
      stream.on("data", ({ acknowledged }: Message) => resolve(acknowledged));
      stream.on("end", () => resolve(false));
      stream.on("error", reject);
      stream.end({ ...ids, health: { status: "HEALTH_STATUS_HEALTHY" } });
    });
  }

  async #deregister(ids: Message): Promise<void> {
    for (let attempt = 0; attempt < this.router.size; attempt++) {
      try {
        await this.router.call("registry.ServiceRegistry/Deregister", ids, HEARTBEAT_TIMEOUT_MS);
        return;
      } catch (error) {
        log(`cannot deregister: ${(error as Error).message}`);
      }
    }
  }
}

/** Handles one request at a time, so that the user's function runs only once at the same time. */
function handlers(serviceId: string, methods: Record<string, Handler>): Message {
  let last: Promise<unknown> = Promise.resolve();
  return Object.fromEntries(
    Object.entries(methods).map(([name, handle]) => [
      name,
      ({ request, metadata }: ServerUnaryCall<Message, Message>, reply: sendUnaryData<Message>) => {
        // A call can be for an earlier service at this address. It lists percent-encoded ids, or none.
        const asked = metadata.get("conveyor-service-id").join();
        if (asked !== "" && !asked.split(",").map((id) => unescape(id)).includes(serviceId)) {
          const details = `this is service ${serviceId}, not ${asked}`;
          return reply({ code: Code.UNAVAILABLE, details });
        }
        last = last.then(() => handle(request)).then(
          (response) => reply(null, response),
          (error) => reply(error),
        );
      },
    ]),
  );
}

/** grpc.health.v1.Health, whose answer SERVING is the bytes 08 01. */
const SERVING = Buffer.from([8, 1]);
const bytes = (it: Buffer) => it;
const HEALTH = Object.fromEntries(
  ["Check", "Watch"].map((name) => [name, {
    path: `/grpc.health.v1.Health/${name}`,
    requestStream: false,
    responseStream: name === "Watch",
    ...{ requestSerialize: bytes, requestDeserialize: bytes },
    ...{ responseSerialize: bytes, responseDeserialize: bytes },
  }]),
);

function healthHandlers(stopped: AbortSignal): Message {
  return {
    Check: (_: unknown, reply: sendUnaryData<Buffer>) => reply(null, SERVING),
    Watch: (call: ServerWritableStream<Buffer, Buffer>) => {
      call.write(SERVING);
      stopped.addEventListener("abort", () => call.end());
    },
  };
}

type Read = (after: number) => AsyncIterable<unknown> | Iterable<unknown>;

/** Pushes the payloads of a source, from the committed offset on. */
async function pushAll(service: Service, read: Read): Promise<void> {
  while (!service.stopped.aborted) {
    try {
      const method = "checkpoint.CheckpointService/GetSourceOffset";
      const { offsets } = await service.router.call(method, { source_id: service.name });
      const after = Number(offsets.find(({ key }: Message) => key === 0)?.value ?? 0);
      log(`reading after number ${after}`);
      await push(service, read, after);
      return service.stop(); // There is nothing more to read.
    } catch (error) {
      log(`reading again from the committed offset: ${(error as Error).message}`);
      await service.wait(1_000);
    }
  }
}

async function push(service: Service, read: Read, after: number): Promise<void> {
  const stream = service.router.open("source.SourceRouter/PushRecords");
  let [waiting, resumeAt] = [0, 0];
  const failed = new Promise<never>((_, reject) => stream.on("error", reject));
  const ended = new Promise<void>((resolve) => stream.on("end", resolve));
  failed.catch(() => {});
  stream.on("data", ({ ack, backpressure }: Message) => {
    if (backpressure?.pause) resumeAt = Date.now() + backpressure.resume_after_ms;
    for (const { status, record_id, error_message } of ack?.record_acks ?? []) {
      waiting -= 1;
      if (status !== "ACK_STATUS_REJECTED") continue;
      stream.destroy(new Error(`record ${record_id.sequence_number}: ${error_message}`));
    }
  });

  let [number, records, resumed]: [number, Message[], Message] = [after, [], [{
    key: 0,
    value: after,
  }]];
  const send = () => {
    if (records.length > 0) stream.write({ batch: { batch_id: String(number), records }, resumed });
    [records, resumed] = [[], []];
  };
  const payloads = (async function* () {
    yield* read(after);
  })();
  const stopped = service.wait(2 ** 31 - 1).then(() => ({ done: true, value: undefined }));
  for (;;) {
    const { done, value } = await Promise.race([payloads.next(), failed, stopped]);
    if (done) break;
    const id = { source_id: service.name, sequence_number: ++number };
    records.push({ id, payload: encode(value) });
    waiting += 1;
    // What is read in one turn of the event loop becomes one batch.
    if (records.length === 1) setImmediate(send);
    if (records.length < BATCH_RECORDS) continue;
    send();
    do await Promise.race([sleep(1), failed]); while (
      waiting >= WINDOW_RECORDS || Date.now() < resumeAt
    );
  }
  send();
  stream.end();
  await Promise.race([ended, failed]);
}
