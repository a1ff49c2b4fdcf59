/** Steps of kafka_long_test.ts, which share its broker. */
import assert from "node:assert/strict";
import { createServer, type Socket } from "node:net";
import type { CertificatePaths } from "../../../tests/support/certificates.ts";
import type { TestKafka } from "../../../tests/support/kafka/start.ts";
import { STEP_LIMITS } from "../../base/mod.ts";
import { systemTimers } from "../../base/system.ts";
import { call, record, testContext, withSink } from "../../steps/fixtures_test.ts";
import { openSource } from "../../engine/catalog/open_step.ts";
import { KAFKA_SINK } from "./sink.ts";
import { KAFKA_SOURCE } from "./source.ts";
import { type FullContext, PermanentError } from "../../steps/step.ts";

const describe = (error: unknown) =>
  `${error}${error instanceof PermanentError ? " (permanent)" : ""}`;

export async function testConnections(
  test: Deno.TestContext,
  kafka: TestKafka,
  folder: string,
  { ca, cert, key }: CertificatePaths,
): Promise<void> {
  const env = { GOOD: "s3cret", BAD: "wrong", BROKEN: "-----BEGIN PRIVATE KEY-----\nAAAA" };
  /** What the sink and the source say, on a line each. */
  const connect = async (broker: string, more: object, rest: Partial<FullContext> = {}) => {
    const options = { brokers: [broker], topic: "orders", ...more };
    const context = testContext({ ...rest, folder, env });
    const outcomes: unknown[] = [];
    await withSink(KAFKA_SINK, options, context, async (sink) => {
      outcomes.push(await call(sink, [record(1)]).catch(describe));
    });
    const source = openSource(KAFKA_SOURCE, options, context);
    outcomes.push(await source.partitions(new AbortController().signal).catch(describe));
    return outcomes.join("\n");
  };
  const assertBoth = (outcomes: string, pattern: RegExp) => {
    for (const line of outcomes.split("\n")) assert.match(line, pattern);
  };

  await test.step("SASL works, and its absence is named", async () => {
    const sasl = (env: string) => ({ mechanism: "PLAIN", username: "me", password: { env } });
    const broker = kafka.saslAddress;
    assert.equal(await connect(broker, sasl("GOOD")), "done\n0,1,2");
    assert.equal(await connect(broker, { sasl: sasl("GOOD") }), "done\n0,1,2");
    assertBoth(
      await connect(broker, sasl("BAD")),
      /:\d+ refuses the login: .*check username, password and mechanism \(permanent/,
    );
    assertBoth(
      await connect(broker, {}),
      /:\d+ closed the connection; .* set username and password or tls$/,
    );
  });

  await test.step("TLS works with references, and what is missing is named", async () => {
    const tls = { ca: { file: ca }, cert: { file: cert }, key: { file: key } };
    const broker = kafka.tlsAddress;
    assert.equal(await connect(broker, { tls }), "done\n0,1,2");
    assertBoth(
      await connect(broker, { tls: { ca: tls.ca } }),
      /:\d+ closed .*tls.cert and tls.key/,
    );
    assertBoth(
      await connect(broker, { tls: true }),
      /:\d+ is not trusted: .*set tls.ca to the certificate of its CA \(permanent/,
    );
    assertBoth(await connect(broker, {}), /:\d+ requires TLS.*permanent/);
    assertBoth(await connect(kafka.address, { tls }), /remove tls/);
    assertBoth(await connect(broker, { tls: { ca: { env: "BAD" } } }), /tls.ca is not PEM/);
    assertBoth(
      await connect(broker, { tls: { ...tls, key: { env: "BROKEN" } } }),
      /tls.key: .*private key/,
    );
  });

  await test.step("a server that answers nonsense or nothing blocks the stage", async () => {
    let answer = Uint8Array.of(0, 0, 0, 1, 0);
    const sockets: Socket[] = [];
    const server = createServer((socket) => {
      sockets.push(socket.on("error", () => {}).on("data", () => socket.write(answer)));
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const broker = `127.0.0.1:${(server.address() as { port: number }).port}`;
    assertBoth(await connect(broker, {}), /closed the connection/);
    answer = Uint8Array.of();
    const after: typeof systemTimers.after = (ms, task) =>
      systemTimers.after(ms === STEP_LIMITS.callTimeoutMs ? 100 : ms, task);
    const timers = { ...systemTimers, after, afterRunning: after };
    assertBoth(await connect(broker, {}, { timers }), /no answer from Kafka at 127.* within 30 s$/);
    for (const socket of sockets) socket.destroy();
    await new Promise((resolve) => server.close(resolve));
  });
}
