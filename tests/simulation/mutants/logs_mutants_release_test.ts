import assert from "node:assert/strict";
import { ContainerLog } from "../../../lib/connectors/file/containers/container_log.ts";
import { LOG_LIMITS } from "../../../lib/connectors/file/follow/core/mod.ts";
import { FollowedLog } from "../../../lib/connectors/file/follow/followed_log.ts";
import { LogFolder } from "../../../lib/connectors/file/follow/log_folder.ts";
import { LogReader } from "../../../lib/connectors/file/follow/log_reader.ts";
import { LogSet } from "../../../lib/connectors/file/follow/log_set.ts";
import { FILE_LIMITS } from "../../../lib/connectors/file/limits.ts";
import { LOG_CHECKS } from "../logs/oracle.ts";
import { simulateLogs } from "../logs/run.ts";
import { drawLogScenario } from "../logs/scenario.ts";
import { findSeed } from "./find_seed.ts";
import { all, type Mutant, patch, patchValue } from "./mutant.ts";

const BUGS: readonly Mutant[] = [{
  name: "a half-written line ends when its log has a successor",
  foundBy: LOG_CHECKS.whole,
  apply: () =>
    patch(LogReader.prototype, "next", (next) =>
      function (task) {
        return next.call(
          this,
          task.file.movedAt === undefined ? task : { ...task, ending: "final" },
        );
      }),
}, {
  name: "a log is closed between two reads",
  foundBy: LOG_CHECKS.avoidable,
  apply: () => patchValue(FILE_LIMITS, "descriptorShare", 0),
}, {
  name: "a rotated file is left as soon as its end is read",
  foundBy: LOG_CHECKS.silent,
  apply: () => all(patchValue(LOG_LIMITS, "watchedFiles", 1), patchValue(LOG_LIMITS, "lateMs", 0)),
}, {
  name: "a pattern takes a renamed log for a new one",
  foundBy: LOG_CHECKS.once,
  apply: () => patch(LogSet.prototype, "findOthers", () => () => []),
}, {
  name: "a search overlooks compressed logs",
  foundBy: LOG_CHECKS.needless,
  apply: () =>
    patch(LogFolder.prototype, "search", (search) =>
      async function (...args) {
        const seen = await search.apply(this, args);
        const sightings = seen.sightings.filter((it) =>
          it === seen.atPath || !it.head?.isCompressed
        );
        return { ...seen, sightings };
      }),
}, {
  name: "a follower does not notice that it has stood still",
  foundBy: LOG_CHECKS.silent,
  apply: () =>
    patch(FollowedLog.prototype, "step", (step) =>
      function (input) {
        const isSearch = input.kind === "searched";
        return step.call(
          this,
          isSearch ? { ...input, search: { ...input.search, delayMs: 0 } } : input,
        );
      }),
}, {
  name: "a position lacks the unfinished lines of a container",
  foundBy: LOG_CHECKS.whole,
  apply: () => patch(ContainerLog.prototype, "endRead", () => () => () => []),
}];

for (const { name, apply, foundBy } of BUGS) {
  Deno.test(`the simulator finds the bug: ${name}`, async () => {
    const seed = await findSeed(name, 400, async (seed) => {
      const undo = apply();
      const { violation } = await simulateLogs(drawLogScenario(seed)).finally(undo);
      return violation?.check === foundBy;
    });
    assert.ok(seed !== undefined, "not found with the seeds that pass without it");
  });
}
