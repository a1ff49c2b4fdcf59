import { freshSeed } from "../support/fresh_seeds.ts";
import { testDelays, testPlacementDelays } from "./delay_tests.ts";

testDelays(freshSeed(), Infinity);
testPlacementDelays(freshSeed(), Infinity);
