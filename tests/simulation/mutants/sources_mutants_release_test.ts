import assert from "node:assert/strict";
import { SourcePositions } from "../../../lib/engine/progress/source_positions.ts";
import { ReadIntake } from "../../../lib/engine/sources/read_intake.ts";
import { RecordWriter } from "../../../lib/engine/store/record_writer.ts";
import { OwnerDriver } from "../../../lib/engine/replication/owner_driver.ts";
import { simulateSources } from "../mod.ts";
import { SOURCE_CHECKS } from "../sources/checks.ts";
import { findSeed } from "./find_seed.ts";
import { type Mutant, patch } from "./mutant.ts";

const BUGS: readonly Mutant[] = [{
  name: "a source starts before the earlier owners have handed their records over",
  apply: () => patch(ReadIntake.prototype, "mayRead", () => ({ epoch }) => epoch > 0),
}, {
  name: "a source ignores the positions of its stored records",
  apply: () => patch(SourcePositions.prototype, "load", () => () => Promise.resolve()),
}, {
  name: "a record that was read is accepted before it has a copy",
  apply: () => patch(OwnerDriver.prototype, "whenCopied", () => () => Promise.resolve(true)),
}, {
  name: "the counts of records in memory are not noted before their commit",
  apply: () => patch(RecordWriter.prototype, "prepareCommit", () => () => Promise.resolve()),
}];

const FOUND_BY: readonly string[] = [
  SOURCE_CHECKS.loss,
  SOURCE_CHECKS.status,
  SOURCE_CHECKS.ledger,
];

for (const { name, apply } of BUGS) {
  Deno.test(`the simulator finds the bug: ${name}`, async () => {
    const seed = await findSeed(name, 400, async (seed) => {
      const undo = apply();
      const { violation } = await simulateSources(seed).finally(undo);
      return FOUND_BY.includes(violation?.invariant ?? "");
    });
    assert.ok(seed !== undefined, "not found with the seeds that pass without it");
  });
}
