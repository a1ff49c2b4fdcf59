import * as releases from "./released_program.ts";
import { testStoppedVoters } from "./stopped_voters.ts";
import { upgradeWithKilledWorker } from "./stopped_workers.ts";

const COMMITS = {
  "0.1.0": releases.RELEASE_0_1_0,
  "0.2.0": releases.RELEASE_0_2_0,
  "0.3.0": releases.RELEASE_0_3_0,
  "0.4.0": releases.RELEASE_0_4_0,
  "0.5.0": releases.RELEASE_0_5_0,
  "0.6.0": releases.RELEASE_0_6_0,
  "0.7.0": releases.RELEASE_0_7_0,
  "0.8.0": releases.RELEASE_0_8_0,
};

for (const [release, commit] of Object.entries(COMMITS)) {
  const hasCopies = !["0.1.0", "0.2.0"].includes(release);
  for (const losesLeader of [false, true]) {
    testStoppedVoters(release, { commit, hasCopies, losesLeader });
  }
}

Deno.test("what a killed worker of 0.7.0 holds gets its second voter when it returns", () =>
  upgradeWithKilledWorker({ returns: true }));
