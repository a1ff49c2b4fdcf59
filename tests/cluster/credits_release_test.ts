// Sources that send only what their credits allow, and never ask for more.

import type { PipelineConfig } from "../../proto/gen/conveyor_etl/router/PipelineConfig.ts";
import { PROTOS, withCluster } from "../support/cluster.ts";
import { GrpcClient } from "../support/grpc_client.ts";
import { recordsOf, SourceStream } from "../support/source_stream.ts";
import { until } from "../support/until.ts";
import { createPipeline } from "../support/user_pipelines.ts";
import { collectPayloads, UserService } from "../support/user_services.ts";

const { PushRecords } = PROTOS.source;
const LIMIT = 200;
const RECORDS = 1_000;

const recordsFrom = (range: readonly [number, number]) =>
  recordsOf("src", range, (sequence) => new TextEncoder().encode(String(sequence)));

/** Pushes the records from 2 on, one batch for each grant. */
class CreditedSource {
  acked = 1;
  /** The pipeline that the last signal to pause has named. */
  pausedBy: string | undefined;

  constructor({ channel }: GrpcClient) {
    const { path, requestSerialize, responseDeserialize } = PushRecords;
    const stream = channel.makeBidiStreamRequest(path, requestSerialize, responseDeserialize);
    let [sent, credits] = [1, 1];
    const send = () => {
      const count = Math.min(credits, RECORDS - sent);
      if (count <= 0 || sent > this.acked || this.pausedBy !== undefined) return;
      stream.write({ batch: { records: recordsFrom([sent + 1, sent + count]) } });
      sent += count;
      credits -= count;
    };
    stream.on("error", () => {});
    stream.on("data", ({ ack, credits: grant, backpressure }) => {
      this.acked += ack?.record_acks.length ?? 0;
      if (grant) credits = Number(grant.credits);
      if (backpressure) this.pausedBy = backpressure.pause ? backpressure.pipeline_id : undefined;
      send();
    });
    send();
  }
}

type Setup = {
  readonly source: CreditedSource;
  /** What the sink of the pipeline `other` has got. */
  readonly received: ReadonlySet<string>;
  readonly resume: () => Promise<unknown>;
};

/** Node 1 owns a source that feeds the paused pipeline `full`, and the pipeline `other`. */
function withPausedPipeline(
  sourceNode: number,
  more: Partial<PipelineConfig>,
  test: (setup: Setup) => Promise<void>,
): Promise<void> {
  return withCluster({ size: sourceNode === 1 ? 1 : 3 }, async (cluster) => {
    await cluster.leader();
    using owner = new GrpcClient(cluster.node(1).addresses.grpc);
    using client = new GrpcClient(cluster.node(sourceNode).addresses.grpc);
    const received = new Set<string>();
    using sink = await UserService.sink(
      collectPayloads((all) => all.forEach((it) => received.add(it))),
    );
    using unused = await UserService.sink(collectPayloads(() => {}));
    const edges = [["src", "sink"]] as const;
    await createPipeline(owner, { id: "other", edges, services: { sink } });
    await createPipeline(owner, {
      ...{ id: "full", edges, services: { sink: unused } },
      more: { max_buffered_records: LIMIT, ...more },
    });
    await owner.call(PROTOS.admin.PausePipeline, { pipeline_id: "full" });
    const first = new SourceStream(owner);
    first.send({ records: recordsFrom([1, 1]) });
    await first.waitForAcks(1);
    await first.end();
    // A linearizable read: the node of the source knows the pipelines and the owner.
    await client.call(PROTOS.checkpoint.GetSourceOffset, { source_id: "src" });
    const resume = () => owner.call(PROTOS.admin.ResumePipeline, { pipeline_id: "full" });
    await test({ source: new CreditedSource(client), received, resume });
  });
}

function untilAllArrive({ source, received }: Setup): Promise<true> {
  return until("all records arrive", () => received.size === RECORDS || undefined, {
    progress: () => received.size,
    state: () => `${source.acked} acks, paused by ${source.pausedBy}`,
  });
}

for (const [node, where] of [[1, "its owner"], [2, "another node"]] as const) {
  Deno.test(`a source at ${where} learns which pipeline is full, and goes on when it has space`, () =>
    withPausedPipeline(node, {}, async (setup) => {
      const { source, resume } = setup;
      await until("the source is paused", () => {
        return source.acked === LIMIT && source.pausedBy === "full" || undefined;
      }, { state: () => `${source.acked} acks, paused by ${source.pausedBy}` });
      await resume();
      await untilAllArrive(setup);
    }));

  Deno.test(`a pipeline that turns its overflow into dead letters leaves credits at ${where}`, () =>
    withPausedPipeline(node, { when_full: "WHEN_FULL_DEAD_LETTER" }, async (setup) => {
      await untilAllArrive(setup);
      await until("all records have an ack", () => setup.source.acked === RECORDS || undefined);
    }));
}
