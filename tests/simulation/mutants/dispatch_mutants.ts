/** Bugs in intake and dispatch. Most of them were in a release. */
import { DELIVERY_LIMITS } from "../../../lib/base/mod.ts";
import { FlowControl } from "../../../lib/engine/buffer/flow_control.ts";
import { Dispatcher } from "../../../lib/engine/mod.ts";
import { Batch } from "../../../lib/engine/dispatch/core/batch.ts";
import { Delivery } from "../../../lib/engine/dispatch/core/delivery.ts";
import { Lane } from "../../../lib/engine/dispatch/core/lane.ts";
import { DEAD_LETTER_STAGE, PipelineCore } from "../../../lib/engine/dispatch/core/mod.ts";
import { Stage } from "../../../lib/engine/dispatch/core/stage.ts";
import { RecordList } from "../../../lib/model/record/mod.ts";
import { CHECKS } from "../record_path/oracle/audit.ts";
import { patch, patchValue } from "./mutant.ts";
import { ALONE, type RecordPathMutant } from "./record_path_mutants.ts";

const SMALL_BATCHES = { batchRecords: 2 };

export const DISPATCH_MUTANTS: readonly RecordPathMutant[] = [
  {
    name: "after the removal of a stage, batches go back in any order",
    scenario: { ...ALONE, features: ["changes", "outages"], limits: SMALL_BATCHES },
    foundBy: [CHECKS.order],
    apply: () =>
      patch(Lane.prototype, "goBack", (original) =>
        function () {
          if (this.batches.every(({ hasResult }) => !hasResult)) this.batches.reverse();
          original.call(this);
        }),
  },
  {
    name: "a batch is finished before an earlier one, which comes again alone after a crash",
    scenario: {
      ...{ nodes: 1, faults: ["crash"], limits: SMALL_BATCHES },
      features: ["outages", "refusals", "dead-letter sinks", "pauses"],
    },
    foundBy: [CHECKS.order],
    apply: () =>
      patch(Lane.prototype, "advance", (original) =>
        function (context) {
          original.call(this, { ...context, isOrdered: false });
        }),
  },
  {
    name: "records of two branches are not interleaved where they meet",
    scenario: { ...ALONE, features: ["joins"] },
    foundBy: [CHECKS.order],
    apply: () =>
      patch(Batch.prototype, "addTo", (original) =>
        function (visit, records) {
          const before = visit.records;
          original.call(this, visit, records);
          visit.records = RecordList.concat([before, records]);
        }),
  },
  {
    name: "a stage whose dead-letter sink is unreachable shows no reason",
    scenario: { ...ALONE, features: ["refusals", "dead-letter sinks", "outages"] },
    foundBy: [CHECKS.reason],
    apply: () =>
      patch(PipelineCore.prototype, "statusOf", (original) =>
        function (stageId) {
          const status = original.call(this, stageId);
          const isOfSink = status.blockage?.reason.startsWith("cannot send dead letters");
          return isOfSink ? { ...status, blockage: undefined } : status;
        }),
  },
  {
    name: "a stage stays stuck after its dead-letter sink was removed",
    scenario: { ...ALONE, features: ["refusals", "dead-letter sinks", "outages", "changes"] },
    foundBy: [CHECKS.reason, CHECKS.progress],
    apply: () =>
      patch(Lane.prototype, "goBack", (original) =>
        function () {
          const waitsForSink = this.batches.some(({ visits }) =>
            visits.get(DEAD_LETTER_STAGE)?.state.kind === "delivering"
          );
          if (!waitsForSink) original.call(this);
        }),
  },
  {
    name: "a stage that pauses itself without a leader cannot be resumed",
    scenario: {
      ...{ nodes: 3, faults: ["isolated_leader", "crash"], features: ["refusals"] },
      limits: { deadLettersInARow: 2 },
    },
    foundBy: [CHECKS.pastReason, CHECKS.progress],
    apply: () =>
      patch(Dispatcher, "start", (original) =>
        function ({ plane, ...options }) {
          // A pause that fails is not proposed again.
          const propose: typeof plane.propose = (...call) =>
            plane.propose(...call).catch(() => new Promise<never>(() => {}));
          const forgetful = new Proxy(plane, {
            get: (target, name: keyof typeof plane) => {
              const value = name === "propose" ? propose : target[name];
              return typeof value === "function" ? value.bind(target) : value;
            },
          });
          return original.call(this, { ...options, plane: forgetful });
        }),
  },
  {
    name: "three to nine records that break a service block their partition for good",
    scenario: { ...ALONE, features: ["broken calls"] },
    foundBy: [CHECKS.progress],
    apply: () => patchValue(DELIVERY_LIMITS, "brokenRecordsOfLongOutage", 3),
  },
  {
    name: "a source that obeys its credits never makes a full pipeline overflow",
    scenario: { ...ALONE, features: ["overflow", "outages", "pauses"] },
    foundBy: [CHECKS.progress],
    apply: () =>
      patch(
        FlowControl.prototype,
        "grantCredits",
        (original) =>
          function (sourceId, pipelines, requested, ...rest) {
            // With one pipeline, the records of the node are its own.
            const isNearlyFull = pipelines.length === 0 && this.capacity.used >= 9;
            return original.call(this, sourceId, pipelines, isNearlyFull ? 0 : requested, ...rest);
          },
      ),
  },
  {
    name: "an outage makes dead letters",
    scenario: { ...ALONE, features: ["outages"] },
    foundBy: [CHECKS.deadLetters],
    apply: () =>
      patch(
        Stage.prototype,
        "onEnded",
        (original) =>
          function (call, { failure, ...outcome }, now) {
            const refused = failure && { failure: { ...failure, kind: "refused" as const } };
            original.call(this, call, { ...outcome, ...refused }, now);
          },
      ),
  },
  {
    name: "what follows a record that succeeds at a retry does not come again",
    scenario: { ...ALONE, features: ["refusals"] },
    foundBy: [CHECKS.order],
    apply: () =>
      patch(Delivery.prototype, "onVerdicts", (original) =>
        function (...call) {
          const undo = patchValue(Stage.prototype, "isOrdered", false);
          try {
            return original.apply(this, call);
          } finally {
            undo();
          }
        }),
  },
];
