// A full disk during the delivery of records: sources get backpressure, no acknowledged record is lost,
// and delivery continues once there is space.

import assert from "node:assert/strict";
import { fillDisk, withSmallDisk } from "../../support/storage/small_disk.ts";
import { TestNode } from "../../support/nodes.ts";
import { recordsOf, SourceStream } from "../../support/source_stream.ts";
import { until } from "../../support/until.ts";
import { createPipeline } from "../../support/user_pipelines.ts";
import { collectPayloads, mapPayloads, UserService } from "../../support/user_services.ts";
import { freePort } from "../../support/free_port.ts";

const DISK_BYTES = 64 << 20;
const BATCH = 20;

/** Returns 40 KB that start with the sequence number. */
function payloadOf(sequence: number): Uint8Array {
  return new TextEncoder().encode(`${sequence} `.padEnd(40_000, "x"));
}

type Transform = (text: string) => readonly string[];

const CHANGE_TEXT: Transform = (text) => [text.replace("x", "y")];

/** A transform and a sink that counts deliveries by sequence number. */
class Services {
  readonly deliveries = new Map<number, number>();
  readonly #write = collectPayloads((payloads) => {
    for (const payload of payloads) {
      const sequence = parseInt(payload);
      this.deliveries.set(sequence, (this.deliveries.get(sequence) ?? 0) + 1);
    }
  });

  private constructor(readonly map: UserService, public sink: UserService) {}

  static async start(transform: Transform): Promise<Services> {
    const map = await UserService.transform(mapPayloads(transform));
    const services = new Services(map, map);
    services.sink = await UserService.sink(services.#write, freePort());
    return services;
  }

  async restartSink(): Promise<void> {
    this.sink = await UserService.sink(this.#write, this.sink.port);
  }

  async waitForDelivery(records: number, copies = 1): Promise<void> {
    const missing = () => {
      for (let i = 1; i <= records; i++) if ((this.deliveries.get(i) ?? 0) < copies) return i;
      return undefined;
    };
    await until(`all ${records} records have arrived`, () => missing() === undefined || undefined, {
      state: () => `record ${missing()} is missing`,
    });
  }
}

function sizesIn(dir: string): string {
  const names = [...Deno.readDirSync(dir)].map(({ name }) => name);
  return names.map((name) => `${name} ${Deno.statSync(`${dir}/${name}`).size}`).join(", ");
}

/** Runs `body` with a node on a small disk. Errors include the node's log. */
async function withNodeOnSmallDisk(
  body: (node: TestNode, dir: string, services: Services) => Promise<void>,
  transform = CHANGE_TEXT,
): Promise<void> {
  await withSmallDisk(DISK_BYTES, async (dir) => {
    const services = await Services.start(transform);
    const env = { CONVEYOR_BUFFER__MAX_PER_STAGE: "100000" };
    const node = await TestNode.start({ dataDir: `${dir}/data`, env });
    try {
      const edges = [["src", "map"], ["map", "sink"]] as const;
      const { map, sink } = services;
      await createPipeline(node, { id: "p", edges, services: { map, sink } });
      await body(node, dir, services);
    } catch (error) {
      const state = `${services.deliveries.size} have arrived; ${sizesIn(`${dir}/data`)}`;
      throw new Error(`${error}\n${state}\n\nThe node's log:\n${node.process.describe()}`, {
        cause: error,
      });
    } finally {
      await node.crash();
      services.map.crash();
      services.sink.crash();
    }
  });
}

function send(source: SourceStream, from: number, to: number): void {
  for (let at = from; at <= to; at += BATCH) {
    source.send({ records: recordsOf("src", [at, at + BATCH - 1], payloadOf) });
  }
}

async function waitForPause(source: SourceStream): Promise<void> {
  const { level } = await until("the source gets a pause signal", () => {
    const last = source.signals.at(-1);
    return last?.pause ? last : undefined;
  });
  assert.equal(level, "BACKPRESSURE_LEVEL_CRITICAL");
}

Deno.test(
  "records fill the disk: the source pauses and no acknowledged record is lost",
  () =>
    withNodeOnSmallDisk(async (node, _dir, services) => {
      const records = 2_000;
      services.sink.crash();
      const source = new SourceStream(node);
      send(source, 1, records);
      await waitForPause(source);
      const before = source.acks.length * BATCH;
      assert.ok(before > 100 && before < records, `${before} records were accepted`);
      // Delivery frees space inside the database, whose file does not shrink.
      await services.restartSink();
      await source.waitForAcks(records / BATCH);
      await services.waitForDelivery(records);
      assert.deepEqual(new Set(source.statuses.flat()), new Set(["ACCEPTED"]));
      await until("the source may continue", () =>
        source.signals.at(-1)?.pause === false || undefined);
      assert.equal((await source.end()).code, 0);
    }),
);

Deno.test(
  "another program fills the disk: delivery continues once there is space",
  () =>
    withNodeOnSmallDisk(async (node, dir, services) => {
      const source = new SourceStream(node);
      send(source, 1, 200);
      await source.waitForAcks(2);
      // Not enough for the records, but for the Raft log.
      const filler = await fillDisk(dir, 2 << 20);
      send(source, 201, 400);
      await waitForPause(source);
      const acknowledged = source.acks.length * BATCH;
      await Deno.remove(filler);
      await source.waitForAcks(400 / BATCH);
      await services.waitForDelivery(400);
      assert.ok(acknowledged < 400);
      assert.equal((await source.end()).code, 0);
    }),
);
