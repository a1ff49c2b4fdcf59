import { LANGUAGES } from "../../lib/app/cli/flags.ts";
import {
  killLeader,
  pauseNodes,
  renewCertificates,
  restartAll,
  runScenario,
} from "./generated_services/scenario.ts";

Deno.test("services that new writes in all languages do a client's duties", () =>
  runScenario(LANGUAGES, [renewCertificates, pauseNodes, restartAll, killLeader]));
