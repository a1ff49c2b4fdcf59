// Runs the cases of the variable ORACLE, which are separated by spaces or commas.

import { type Case, testCases } from "./cases.ts";

const cases = Deno.env.get("ORACLE")?.match(/[^\s,]+/g) ?? ["sync:sqlite:sqlite:both:2:1"];

testCases("the chosen histories leave their targets equal to the model", cases as Case[]);
