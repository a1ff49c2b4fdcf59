import assert from "node:assert/strict";
import { status as Code } from "@grpc/grpc-js";
import { eventually } from "../../../tests/support/eventually.ts";
import {
  collectPayloads,
  GrpcError,
  mapPayloads,
  UserService,
  type Writer,
} from "../../../tests/support/user_services.ts";
import { freePort } from "../../../tests/support/free_port.ts";
import { sequences } from "../fixtures_test.ts";
import { TestPipeline } from "./fixtures_test.ts";

const RECORDS = 5_000;
const BUFFER = { maxTotalRecords: 9_000, maxPerStage: 9_000, backpressureThreshold: 0.8 };

Deno.test("no record dies while a transform restarts and a database is away", async () => {
  const received = new Set<string>();
  const rejects: string[] = [];
  const map = mapPayloads((payload) => payload);
  const write = collectPayloads((all) => all.forEach((payload) => received.add(payload)));
  const services = {
    mask: await UserService.transform(map, freePort()),
    database: await UserService.sink(write, freePort()),
    dead: await UserService.sink(collectPayloads((all) => void rejects.push(...all))),
  };
  const { mask, database, dead } = services;
  const options = { services, buffer: BUFFER, deadLetter: { endpoint: dead.endpoint } };
  await TestPipeline.run([["src", "mask"], ["mask", "database"]], options, async (pipeline) => {
    const { node } = pipeline;
    /** Starts a service after far more failed calls than a record has retries. */
    const restart = async (stage: string, start: () => Promise<UserService>) => {
      const failures = new Set<number | undefined>();
      await eventually(`calls of ${stage} have failed`, () => {
        return failures.add(node.stage(stage).lastErrorAt).size > 10;
      });
      return await start();
    };
    for (const service of [mask, database]) service.crash();
    await node.push(sequences(1, RECORDS));
    const again = [
      await restart("mask", () => UserService.transform(map, mask.port)),
      await restart("database", () => UserService.sink(write, database.port)),
    ];
    await eventually("all are committed", () => node.committedOffset() === BigInt(RECORDS));
    assert.deepEqual([received.size, rejects, pipeline.deadLetters()], [RECORDS, [], []]);
    for (const service of again) service.crash();
  });
});

Deno.test("a refused record is reported at its first failure, not after its retries", async () => {
  const refuse: Writer = ({ batch }) => ({
    status: "WRITE_STATUS_PARTIAL",
    results: (batch?.records ?? []).map(({ id }) => {
      return { record_id: id, success: false, error: "no such column", retryable: true };
    }),
  });
  const services = { sink: await UserService.sink(refuse) };
  const deadLetter = { serviceName: "", initialBackoff: 600_000, maxBackoff: 600_000 };
  await TestPipeline.run([["src", "sink"]], { services, deadLetter }, async (pipeline) => {
    await pipeline.node.push(sequences(1, 1));
    const lastError = () => pipeline.node.stage("sink").lastError;
    await eventually("the error is shown", () => lastError() !== undefined);
    assert.equal(lastError(), "no such column");
    assert.deepEqual([pipeline.deadLetters(), pipeline.node.ledger.waiting], [[], 1]);
  });
});

Deno.test("a service that answers UNAVAILABLE is probed on one connection", async () => {
  const peers: string[] = [];
  const sink = await UserService.sink((_, peer) => {
    if (peers.push(peer) < 5) throw new GrpcError(Code.UNAVAILABLE, "the database is away");
    return { status: "WRITE_STATUS_SUCCESS" };
  });
  await TestPipeline.run([["src", "sink"]], { services: { sink } }, async ({ node }) => {
    await node.push(sequences(1, 1));
    await eventually("the record is committed", () => node.committedOffset() === 1n);
    assert.equal(new Set(peers).size, 1);
  });
});
