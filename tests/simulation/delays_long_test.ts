import { COPY_LIMITS, PLACEMENT_LIMITS } from "../../lib/base/mod.ts";
import { testDelays, testPlacementDelays } from "./delay_tests.ts";

testDelays(1, COPY_LIMITS.absenceMs);
testPlacementDelays(1, PLACEMENT_LIMITS.firstWaitMs);
