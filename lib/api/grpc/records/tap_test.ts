import assert from "node:assert/strict";
import { status as Code } from "@grpc/grpc-js";
import { TAP_LIMITS } from "../../../base/mod.ts";
import { ProtobufWriter } from "../../../base/protobuf/mod.ts";
import { eventually, withGrpcServer } from "../../../../tests/support/grpc_server.ts";
import { pipelineOf } from "../../../../tests/support/pipelines.ts";
import type { TapAccess } from "./tap.ts";

/** Sends events of this size until it is aborted. Records the calls. */
function fakeTaps(calls: unknown[], eventBytes = 1): TapAccess {
  return {
    async *tapPipeline(filter, signal) {
      calls.push(filter);
      const event = new ProtobufWriter();
      event.string(9, "x".repeat(eventBytes));
      const bytes = event.finish();
      while (!signal.aborted) {
        yield bytes;
        await new Promise((resolve) => setTimeout(resolve, 0));
      }
      calls.push("aborted");
    },
  };
}

Deno.test("a tap runs until the client cancels it", () => {
  const calls: unknown[] = [];
  return withGrpcServer(async (grpc) => {
    await grpc.plane.propose({ type: "create_pipeline", spec: pipelineOf("p", [["src", "sink"]]) });
    const tap = grpc.watch(grpc.protos.admin.TapPipeline, { pipeline_id: "p", stage_id: "sink" });
    await tap.first(2);
    tap.stream.cancel();
    await eventually("the tap ends", () => calls.length === 2);
    const { recordsPerSecond } = TAP_LIMITS;
    assert.deepEqual(calls, [{ pipelineId: "p", stageId: "sink", recordsPerSecond }, "aborted"]);
  }, { taps: fakeTaps(calls) });
});

Deno.test("a tap ends after a number of bytes", () => {
  const eventBytes = TAP_LIMITS.streamBytes / 8;
  return withGrpcServer(async (grpc) => {
    await grpc.plane.propose({ type: "create_pipeline", spec: pipelineOf("p", [["src", "sink"]]) });
    const { ended } = grpc.watch(grpc.protos.admin.TapPipeline, { pipeline_id: "p" });
    const { code, messages } = await ended;
    assert.deepEqual([code, messages.length], [Code.OK, 8]);
  }, { taps: fakeTaps([], eventBytes) });
});

Deno.test("a tap names what is wrong with its request", () => {
  return withGrpcServer(async (grpc) => {
    await grpc.plane.propose({ type: "create_pipeline", spec: pipelineOf("p", [["src", "sink"]]) });
    const errorOf = async (request: object) => {
      const { code, details } = await grpc.watch(grpc.protos.admin.TapPipeline, request).ended;
      return `${Code[code]} ${details}`;
    };
    assert.equal(await errorOf({}), "INVALID_ARGUMENT pipeline_id: is missing");
    assert.equal(await errorOf({ pipeline_id: "x" }), 'NOT_FOUND pipeline "x" not found');
    assert.equal(
      await errorOf({ pipeline_id: "p", stage_id: "x" }),
      'NOT_FOUND pipeline "p" has no stage "x"; its stages are src, sink',
    );
    assert.equal(
      await errorOf({ pipeline_id: "p", records_per_second: TAP_LIMITS.recordsPerSecondMax + 1 }),
      "INVALID_ARGUMENT records_per_second: is 1001, the limit is 1000",
    );
  }, { taps: fakeTaps([]) });
});
