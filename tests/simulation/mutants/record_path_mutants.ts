/** Bugs in the record store, in dead letters and in ownership. Most of them were in a release. */
import { DELIVERY_LIMITS, STORAGE_LIMITS } from "../../../lib/base/mod.ts";
import { MemberRequestHandler } from "../../../lib/engine/all_nodes/member_requests.ts";
import { Epochs } from "../../../lib/engine/replication/epochs.ts";
import { NodeStart } from "../../../lib/engine/replication/nodes/node_start.ts";
import { DeadLetterManager } from "../../../lib/engine/dead_letters/dead_letter_manager.ts";
import { RecordSelection } from "../../../lib/engine/dead_letters/record_selection.ts";
import { Audiences } from "../../../lib/engine/store/audiences.ts";
import { DeadLetterIndex } from "../../../lib/engine/store/dead_letter_index.ts";
import { RecordWriter } from "../../../lib/engine/store/record_writer.ts";
import { KvBatch } from "../../../lib/cluster/storage/files/kv_batch.ts";
import { KvRecordStore } from "../../../lib/cluster/storage/mod.ts";
import { CHECKS } from "../record_path/oracle/audit.ts";
import type { ScenarioOverrides } from "../record_path/scenario.ts";
import { all, type Mutant, patch, patchValue } from "./mutant.ts";
import { withoutCopies } from "./without_copies.ts";

export type RecordPathMutant = Pick<Mutant, "name" | "apply"> & {
  /** A scenario in which the bug has an effect. */
  readonly scenario: ScenarioOverrides;
  /** One of these checks must find it. */
  readonly foundBy: readonly string[];
};

export const ALONE: ScenarioOverrides = { nodes: 1, faults: [] };
const SMALL_COMMITS: ScenarioOverrides = { ...ALONE, kvScale: 0.03, limits: { batchRecords: 40 } };

export const STORE_MUTANTS: readonly RecordPathMutant[] = [
  {
    name: "a crash during a large write leaves a part of it",
    scenario: { ...SMALL_COMMITS, kvScale: 0.012, features: ["disk faults", "refusals"] },
    foundBy: [CHECKS.ledger, CHECKS.loss],
    apply: () =>
      patch(KvBatch.prototype, "addEach", (original) =>
        function (mutations) {
          return original.call(this, mutations.filter(({ key }) => key[0] !== "journal"));
        }),
  },
  {
    name: "many dead letters with long ids cannot be stored at once",
    scenario: { ...SMALL_COMMITS, features: ["refusals", "outages"] },
    foundBy: [CHECKS.progress, CHECKS.pastReason],
    apply: () => patchValue(STORAGE_LIMITS, "atomicKeyBytes", Infinity),
  },
  {
    name: "a repair reverts a write whose deletions are on disk",
    scenario: { ...ALONE, features: ["disk faults", "refusals", "replays"] },
    foundBy: [CHECKS.ledger, CHECKS.loss],
    apply: () =>
      patch(KvRecordStore.prototype, "repair", (original) =>
        async function () {
          await original.call(this);
          await this.write({});
        }),
  },
  {
    name: "after a crash, an owner does not apply the offsets that it has committed",
    scenario: { nodes: 3, faults: ["crash", "crash_all"], features: [] },
    foundBy: [CHECKS.ledger, CHECKS.order, CHECKS.progress],
    apply: () =>
      all(
        patch(Epochs.prototype, "applyOwnCommits", () => () => Promise.resolve()),
        // Waiting for the entry of its start would apply them too.
        patch(NodeStart.prototype, "retry", () => () => Promise.resolve(undefined)),
      ),
  },
  {
    name: "each replayed dead letter of a record counts in the ledger",
    scenario: { ...ALONE, features: ["refusals", "replays", "built-in steps"] },
    foundBy: [CHECKS.ledger],
    apply: () =>
      patch(Audiences.prototype, "get", (original) =>
        function (pipelineIds, stageId) {
          return original.call(this, pipelineIds, stageId);
        }),
  },
  {
    name: "a correction overwrites all dead letters with its id",
    scenario: { ...ALONE, features: ["refusals", "replays"] },
    foundBy: [CHECKS.loss],
    apply: () => patch(RecordSelection.prototype, "checkAmbiguity", () => () => {}),
  },
  {
    name: "the id of one record without a number selects all such dead letters",
    scenario: { ...ALONE, features: ["refusals", "discards", "unnumbered records"] },
    foundBy: [CHECKS.loss],
    apply: () =>
      all(
        // The index would leave out the dead letters that only the bug matches.
        patchValue(DELIVERY_LIMITS, "indexedLetters", 0),
        patch(RecordSelection.prototype, "match", (original) =>
          function (letter) {
            const isUnnumbered = new TextDecoder().decode(letter.info).includes('"sequence":"0"');
            return original.call(this, letter) ?? (isUnnumbered ? letter.payload : undefined);
          }),
      ),
  },
  {
    name: "a replayed record that overflows becomes a dead letter of the source",
    scenario: { ...ALONE, features: ["refusals", "replays", "overflow", "outages", "pauses"] },
    foundBy: [CHECKS.loss, CHECKS.deadLetters],
    apply: () =>
      patch(
        RecordWriter.prototype,
        "settle",
        (original) =>
          function (partition, slice, { outcomes, deadLetters }) {
            const moved = deadLetters.map((letter) =>
              letter.error.includes("is full") && slice.log === partition.replayed
                ? { ...letter, stageId: partition.sourceId }
                : letter
            );
            return original.call(this, partition, slice, { outcomes, deadLetters: moved });
          },
      ),
  },
  {
    name: "at the limit of dead letters, a full pipeline refuses every replay",
    scenario: { ...ALONE, features: ["refusals"], limits: { storedDeadLetterBytes: 1_000 } },
    foundBy: [CHECKS.progress],
    apply: () =>
      patch(DeadLetterManager.prototype, "replay", (original) =>
        function (...call) {
          const { limitBytes } = this;
          this.limitBytes = Infinity;
          return original.apply(this, call).finally(() => this.limitBytes = limitBytes);
        }),
  },
  {
    name: "a node is removed while it delivers replayed dead letters",
    scenario: { nodes: 3, faults: [], features: ["refusals", "replays", "pauses", "members"] },
    foundBy: [CHECKS.loss],
    apply: () =>
      withoutCopies(
        patch(MemberRequestHandler.prototype, "retire", (original) =>
          async function (successors) {
            const { deadLetters } = await original.call(this, successors);
            return { deadLetters, replays: 0 };
          }),
      ),
  },
  {
    name: "a dead letter stays when its record is handed over",
    scenario: { nodes: 3, faults: ["isolated_owner"], features: ["refusals", "outages"] },
    foundBy: [CHECKS.ledger],
    apply: () => patch(DeadLetterIndex.prototype, "take", () => () => []),
  },
];
