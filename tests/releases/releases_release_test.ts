import { RELEASES_IN_CI, testRelease } from "./open_release.ts";
import { RELEASES } from "./release.ts";

for (const release of RELEASES) if (!RELEASES_IN_CI.includes(release)) testRelease(release);
