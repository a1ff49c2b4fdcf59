// Records pass a filter and a mask to two sinks while the node crashes repeatedly and one sink is
// unavailable. All acknowledged records arrive before their offset is committed. Only crashes cause
// duplicates.

import assert from "node:assert/strict";
import { PROTOS, TestNode, withTempDir } from "../../support/nodes.ts";
import { pushRecords } from "../../support/push_source.ts";
import { sleep, until } from "../../support/until.ts";
import { createPipeline } from "../../support/user_pipelines.ts";
import { collectPayloads, mapPayloads, UserService } from "../../support/user_services.ts";
import { freePort } from "../../support/free_port.ts";

const RECORDS = 6_000;
const CRASHES = 3;
const OUTAGE_MS = 1_000;
const PARTITIONS = 2;

/** Received records of a sink. */
class Seen {
  /** Number of deliveries by `partition/sequence`. */
  readonly counts = new Map<string, number>();
  /** Delivered twice over one connection, so without a crash of the node or the sink. */
  readonly unexplained: string[] = [];
  readonly #lastPeer = new Map<string, string>();

  readonly writer = collectPayloads((payloads, _request, peer) => {
    for (const payload of payloads) {
      assert.match(payload, /^masked \d+\/\d+$/);
      const [, name = ""] = payload.split(" ");
      this.counts.set(name, (this.counts.get(name) ?? 0) + 1);
      if (this.#lastPeer.get(name) === peer) this.unexplained.push(name);
      this.#lastPeer.set(name, peer);
    }
  });

  get duplicates(): number {
    return [...this.counts.values()].reduce((sum, count) => sum + count - 1, 0);
  }
}

/** The filter drops every third record. */
function passes(sequence: number): boolean {
  return sequence % 3 !== 0;
}

Deno.test(
  "every acknowledged record reaches both sinks despite crashes and an unavailable sink",
  () =>
    withTempDir(async (dataDir) => {
      const [first, second] = [new Seen(), new Seen()];
      const filterPayload = (text: string) => passes(Number(text.split("/")[1])) ? text : undefined;
      const filter = await UserService.transform(mapPayloads(filterPayload));
      const mask = await UserService.transform(
        mapPayloads((text) => text.replace("secret", "masked")),
      );
      const one = await UserService.sink(first.writer);
      let two = await UserService.sink(second.writer, freePort());
      let node = await TestNode.start({ dataDir });
      try {
        const edges = [
          ["src", "filter"],
          ["filter", "mask"],
          ["mask", "one"],
          ["mask", "two"],
        ] as const;
        await createPipeline(node, { id: "p", edges, services: { filter, mask, one, two } });
        const acknowledged = new Set<string>();
        const per = Math.floor(RECORDS / PARTITIONS);
        const positions = Array.from({ length: PARTITIONS }, () => 1);
        const push = () =>
          Promise.all(positions.map((from, partition) =>
            pushRecords(
              node,
              "src",
              partition,
              [from, per],
              ({ partition, sequence }) => `secret ${partition}/${sequence}`,
              ({ sequence }) => {
                acknowledged.add(`${partition}/${sequence}`);
                positions[partition] = Math.max(positions[partition] ?? 0, sequence + 1);
              },
            )
          ));
        /** Returns the committed offsets. All records up to them must have arrived. */
        const check = async () => {
          const { offsets } = await node.call(PROTOS.checkpoint.GetSourceOffset, {
            source_id: "src",
          });
          for (const [partition, offset] of Object.entries(offsets)) {
            for (let sequence = 1; sequence <= Number(offset); sequence++) {
              if (!passes(sequence)) continue;
              const name = `${partition}/${sequence}`;
              assert.ok(
                first.counts.has(name) && second.counts.has(name),
                `${name} is committed but has not arrived`,
              );
            }
          }
          return offsets;
        };
        for (let crash = 0; crash < CRASHES; crash++) {
          const goal = Math.floor(
            acknowledged.size + (RECORDS - acknowledged.size) / (CRASHES - crash + 1),
          );
          const pushing = push();
          const ended = pushing.then(() => true);
          await Promise.race([
            ended,
            until("enough records are acknowledged", () => acknowledged.size >= goal || undefined),
          ]);
          assert.ok(acknowledged.size >= goal, "the node has ended the stream");
          await check();
          if (crash === 1) {
            two.crash();
            await sleep(OUTAGE_MS / 2);
          }
          await node.crash();
          await pushing;
          if (crash === 1) {
            node = await TestNode.start({ dataDir });
            const all = push();
            await sleep(OUTAGE_MS / 2);
            await check();
            await node.crash();
            await all;
            two = await UserService.sink(second.writer, two.port);
          }
          node = await TestNode.start({ dataDir });
        }
        await until("all records are acknowledged", async () => {
          const done = await push();
          return done.every((all) => all) ? true : undefined;
        });
        await until("all offsets are committed", async () => {
          const offsets = await check();
          const done = positions.every((_, partition) => Number(offsets[partition]) === per);
          return done ? true : undefined;
        });
        const expected = [...acknowledged].filter((name) => passes(Number(name.split("/")[1])));
        assert.equal(acknowledged.size, per * PARTITIONS);
        for (const seen of [first, second]) {
          assert.deepEqual([...seen.counts.keys()].sort(), expected.sort());
          assert.deepEqual(seen.unexplained, []);
        }
        console.log(
          `duplicates: ${first.duplicates} and ${second.duplicates} of ${expected.length}`,
        );
      } catch (error) {
        throw new Error(`${error}\n\nThe node's log:\n${node.process.describe()}`, {
          cause: error,
        });
      } finally {
        await node.crash();
        for (const service of [filter, mask, one, two]) service.crash();
      }
    }),
);
