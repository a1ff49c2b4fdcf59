import { COPY_LIMITS } from "../../lib/base/mod.ts";
import { testDelays } from "./delay_tests.ts";

testDelays(1, COPY_LIMITS.absenceMs);
