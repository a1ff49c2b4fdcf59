import { RELEASE_0_7_0 } from "./released_program.ts";
import { testStoppedVoters } from "./stopped_voters.ts";
import { upgradeWithKilledWorker } from "./stopped_workers.ts";

testStoppedVoters("0.7.0", { commit: RELEASE_0_7_0, hasCopies: true, losesLeader: true });

Deno.test("the voters deliver the records of a killed worker of 0.7.0 that never returns", () =>
  upgradeWithKilledWorker({ returns: false }));
