import { freshSeed } from "../support/fresh_seeds.ts";
import { testDelays } from "./delay_tests.ts";

testDelays(freshSeed(), Infinity);
