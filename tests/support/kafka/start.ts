import { join } from "@std/path";
import { freeAddress } from "../../../scripts/ports.ts";
import type { CertificatePaths } from "../certificates.ts";
import { run } from "../commands.ts";
import { needs, toolPath } from "../needs/mod.ts";
import { until } from "../until.ts";

/** A real broker. */
export class TestKafka {
  #process: Deno.ChildProcess | undefined;

  private constructor(
    readonly address: string,
    /** Requires SASL/PLAIN with the user `me` and the password `s3cret`. */
    readonly saslAddress: string,
    /** Requires a client certificate, if the broker has certificates. */
    readonly tlsAddress: string,
    private readonly dir: string,
  ) {}

  /** `saslHost` is the host that the broker advertises for `saslAddress`. */
  static async start(
    certificates?: CertificatePaths,
    saslHost: string = "127.0.0.1",
  ): Promise<TestKafka> {
    await needs("kafka");
    const dir = await Deno.makeTempDir({ prefix: "conveyor-kafka-" });
    const kafka = new TestKafka(freeAddress(), freeAddress(), freeAddress(), dir);
    const tls = certificates ? await tlsSettings(dir, certificates) : "";
    await Deno.writeTextFile(join(dir, "server.properties"), settings(dir, kafka, tls, saslHost));
    const id = "4L6g3nShT-eMCtK--X86sw";
    await run(
      ...java("kafka.tools.StorageTool", "format", "-t", id, "-c", `${dir}/server.properties`),
    );
    await kafka.start();
    return kafka;
  }

  /** Starts it again after `stop`, with its data. */
  async start(): Promise<void> {
    const [command, ...args] = java("kafka.Kafka", `${this.dir}/server.properties`);
    this.#process = new Deno.Command(command, { args, stdout: "null", stderr: "null" }).spawn();
    const [hostname = "", port] = this.address.split(":");
    await until("Kafka accepts connections", async () => {
      const connection = await Deno.connect({ hostname, port: Number(port) }).catch(() =>
        undefined
      );
      connection?.close();
      return connection;
    });
  }

  /** A frozen broker keeps its connections open and answers nothing. */
  async freeze(): Promise<void> {
    this.#process?.kill("SIGSTOP");
    // Its threads keep answering until the one that gets the signal has had a turn on the CPU.
    await until("Kafka is frozen", async () => {
      const status = await run("cat", `/proc/${this.#process?.pid}/status`);
      return /^State:\s+T/m.test(status) || undefined;
    });
  }

  resume(): void {
    this.#process?.kill("SIGCONT");
  }

  async stop(): Promise<void> {
    this.#process?.kill("SIGKILL");
    await this.#process?.status;
    this.#process = undefined;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
    await Deno.remove(this.dir, { recursive: true });
  }
}

/** The optimizing compiler and the concurrent collector cost a short run more than they save. */
const JAVA_FLAGS = ["-Xmx512m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"];

function java(...args: string[]): [command: string, ...args: string[]] {
  return ["java", ...JAVA_FLAGS, "-cp", toolPath("kafka/*"), ...args];
}

async function tlsSettings(dir: string, { cert, key, ca }: CertificatePaths): Promise<string> {
  const keystore = join(dir, "keystore.pem");
  const parts = await Promise.all([key, cert].map((path) => Deno.readTextFile(path)));
  await Deno.writeTextFile(keystore, parts.join("\n"));
  return `ssl.keystore.type=PEM
ssl.keystore.location=${keystore}
ssl.truststore.type=PEM
ssl.truststore.location=${ca}
ssl.client.auth=required
`;
}

function settings(dir: string, kafka: TestKafka, tls: string, saslHost: string): string {
  const controller = freeAddress();
  const listeners = [
    `PLAINTEXT://${kafka.address}`,
    `SASL_PLAINTEXT://${kafka.saslAddress}`,
    ...(tls === "" ? [] : [`SSL://${kafka.tlsAddress}`]),
    `CONTROLLER://${controller}`,
  ];
  const advertised = listeners.slice(0, -1)
    .map((it) => it.replace(/(?<=^SASL_PLAINTEXT:\/\/)[^:]+/, saslHost));
  return `process.roles=broker,controller
node.id=1
controller.quorum.voters=1@${controller}
listeners=${listeners.join()}
advertised.listeners=${advertised.join()}
${tls}sasl.enabled.mechanisms=PLAIN
listener.name.sasl_plaintext.plain.sasl.jaas.config=\\
  org.apache.kafka.common.security.plain.PlainLoginModule required user_me="s3cret";
controller.listener.names=CONTROLLER
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT
log.dirs=${dir}/log
offsets.topic.num.partitions=1
offsets.topic.replication.factor=1
transaction.state.log.num.partitions=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
group.initial.rebalance.delay.ms=0
`;
}
