/** NATS JetStream, for comparison: durable messages with an ack for each. */
import { join } from "@std/path";
import { jetstream, jetstreamManager } from "@nats-io/jetstream";
import { connect, type NatsConnection } from "@nats-io/transport-node";
import { until } from "../../../tests/support/until.ts";
import { freeAddress } from "../../ports.ts";
import type { RecordLoad } from "./record_source.ts";
import { requireTools } from "./tools.ts";

const SUBJECT = "bench";
const ACK_TIMEOUT_MS = 60_000;
/** Unacknowledged messages, at least one batch. */
const WINDOW = 4_000;

export class JetStream {
  private constructor(
    private readonly dir: string,
    private readonly processes: readonly Deno.ChildProcess[],
    private readonly connection: NatsConnection,
  ) {}

  /** Of the first server. */
  get pid(): number {
    return this.processes[0]?.pid ?? NaN;
  }

  /** Starts a server for each replica. Throws MissingTool if NATS is not installed. */
  static async start(replicas = 1): Promise<JetStream> {
    requireTools("nats-server");
    const dir = await Deno.makeTempDir({ prefix: "bench-nats-" });
    // JetStream acknowledges before it syncs; with this attribute every write is synchronous.
    const chattr = await new Deno.Command("chattr", { args: ["+S", dir] }).output();
    if (!chattr.success) console.log("JetStream does not sync: this file system refuses chattr +S");
    const servers = Array.from({ length: replicas }, () => freeAddress());
    const routes = servers.map(() => `nats://${freeAddress()}`);
    const processes = servers.map((address, i) => {
      const [host = "", port = ""] = address.split(":");
      const cluster = ["--cluster_name", "bench", "--name", `n${i}`, "--cluster", routes[i] ?? ""];
      const args = [
        ...["--addr", host, "--port", port, "--jetstream", "--store_dir", join(dir, `store${i}`)],
        ...replicas > 1 ? [...cluster, "--routes", routes.join(",")] : [],
      ];
      return new Deno.Command("nats-server", { args, stdout: "null", stderr: "null" }).spawn();
    });
    const connection = await until(
      "NATS accepts connections",
      () => connect({ servers }).catch(() => undefined),
    );
    await until("NATS creates the stream", () =>
      jetstreamManager(connection)
        .then(({ streams }) =>
          streams.add({ name: SUBJECT, subjects: [SUBJECT], num_replicas: replicas })
        )
        .catch(() => undefined));
    return new JetStream(dir, processes, connection);
  }

  /** Publishes batches of messages; each publisher waits for the acks of its batch. */
  async publish({ recordCount, payloadBytes, batchSize }: RecordLoad): Promise<void> {
    const client = jetstream(this.connection, { timeout: ACK_TIMEOUT_MS });
    const payload = new Uint8Array(payloadBytes);
    const publishers = Math.ceil(WINDOW / batchSize);
    let left = recordCount;
    await Promise.all(Array.from({ length: publishers }, async () => {
      while (left > 0) {
        left -= batchSize;
        await Promise.all(
          Array.from({ length: batchSize }, () => client.publish(SUBJECT, payload)),
        );
      }
    }));
  }

  async dispose(): Promise<void> {
    await this.connection.close();
    for (const process of this.processes) process.kill("SIGKILL");
    await Promise.all(this.processes.map(({ status }) => status));
    await Deno.remove(this.dir, { recursive: true });
  }
}
