import type { RecordSet } from "./record_set.ts";
import { BROWSERS } from "./sets/browsers.ts";
import { EMOJI } from "./sets/emoji.ts";
import { FLIGHTS } from "./sets/flights.ts";
import { GITHUB } from "./sets/github.ts";
import { QUAKES } from "./sets/quakes.ts";

export const RECORD_SETS: readonly RecordSet[] = [QUAKES, GITHUB, FLIGHTS, EMOJI, BROWSERS];
