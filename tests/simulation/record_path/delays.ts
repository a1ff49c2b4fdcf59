/** Runs whose pauses and outages end just before and just after the timers of the record path. */
import { COPY_LIMITS, DELIVERY_LIMITS, type Millis, RECORD_LIMITS } from "../../../lib/base/mod.ts";
import { drawDelays, listTimes } from "../delays.ts";
import { Random } from "../random.ts";
import { drawScenario, type Scenario } from "./scenario.ts";

/** The run leaves out the timers above `longestMs`. */
export function drawDelayScenario(seed: number, longestMs: Millis): Scenario {
  const scenario = drawScenario(seed, {
    nodes: 3,
    faults: [],
    features: ["built-in sources", "unnumbered records", "refusals", "replays"],
  });
  const times = listTimes(
    RECORD_LIMITS,
    COPY_LIMITS,
    { ...DELIVERY_LIMITS, ...scenario.limits },
    { ownerTimeoutMs: scenario.settings.ownerTimeout },
  ).filter((ms) => ms <= longestMs);
  return { ...scenario, delays: drawDelays(new Random(seed, "delays"), times) };
}
