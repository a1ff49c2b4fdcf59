import assert from "node:assert/strict";
import { pipelineOf } from "../../../tests/support/pipelines.ts";
import { RecordList } from "../../model/record/mod.ts";
import { record, withFolder } from "../../steps/fixtures_test.ts";
import { held, type Hold } from "../../steps/hold.ts";
import { PartialDeliveries } from "./partial_deliveries.ts";

Deno.test("a sink that holds a record gets it in each run until its object is written", () =>
  withFolder(async (folder) => {
    const spec = pipelineOf("p", [["src", "sink"]]);
    const calls: string[] = [];
    for (const state of ["lost", "written", "pending"]) {
      const partials = await PartialDeliveries.open(folder, spec, () => {});
      const sink = partials.wrap("sink", {
        call() {
          calls.push(state);
          return Promise.resolve([held({ state } as Hold)]);
        },
        close: () => Promise.resolve(),
      });
      await sink.call(RecordList.of([record({ id: 1 })]), new AbortController().signal);
      await partials.save();
    }
    assert.deepEqual(calls, ["lost", "written"]);
  }));
