import { RELEASES_IN_CI, testRelease } from "./open_release.ts";

for (const release of RELEASES_IN_CI) testRelease(release);
