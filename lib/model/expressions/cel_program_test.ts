import assert from "node:assert/strict";
import { evaluate } from "@marcbachmann/cel-js";
import { PIPELINE_LIMITS, type Rng, seededRng } from "../../base/mod.ts";
import { compileValue } from "./cel.ts";
import { record } from "../pipeline/fixtures_test.ts";
import { Double } from "./numbers/double.ts";
import { EvaluationContext } from "./record.ts";

const JSON_VALUE = { net: 12.5, name: "ann", ok: true, tags: ["a", "b"], inner: { n: -3.25 } };

/** A capital letter stands for an expression of that type: int, double, string, bool, list of ints. */
const GRAMMAR: Record<string, { leaves: string[]; forms: string[] }> = {
  I: {
    leaves: ["0", "1", "7", "(-3)", "9223372036854775807"],
    // The library drops the fraction of a quotient, so these have none.
    forms: [
      ...["(I + I)", "(I - I)", "(I * I)", "((I * 6) / (-3))", "(0 / I)", "(I % I)"],
      ...["size(S)", "size(L)", "L[I]"],
    ],
  },
  D: {
    leaves: ["0.5", "2.0", "record.json.net", "record.json.inner.n", "record.json.missing"]
      .map((it) => `double(${it})`),
    forms: ["(D + D)", "(D - D)", "(D * D)", "(D / D)", "(B ? D : D)"],
  },
  S: {
    leaves: ['""', '"an"', "record.json.name", "record.json.tags[1]"],
    forms: ["(S + S)", "(B ? S : S)", "string(I)"],
  },
  B: {
    leaves: ["true", "false", "record.json.ok", "has(record.json.net)", "has(record.json.no)"],
    forms: [
      ...["(B && B)", "(B || B)", "(!B)", "(I < I)", "(D >= D)", "(S == S)", "(S < S)", "(I in L)"],
      ...["S.contains(S)", "S.startsWith(S)", "L.all(x, x > I)", "L.exists(x, x == I)"],
    ],
  },
  L: {
    leaves: ["[1]", "[1, 2, 3]"],
    forms: ["[I, I]", "(L + L)", "L.map(x, x + I)", "L.filter(x, B)"],
  },
};

function expressionOf(rng: Rng, type: string, depth: number): string {
  const { leaves, forms } = GRAMMAR[type]!;
  const choices = depth === 0 || rng.next() < 0.2 ? leaves : forms;
  return choices[Math.floor(rng.next() * choices.length)]!
    .replaceAll(/\b[IDSBL]\b/g, (inner) => expressionOf(rng, inner, depth - 1));
}

function outcomeOf(run: () => unknown): unknown {
  try {
    return run();
  } catch {
    return "fails";
  }
}

Deno.test("closures and the library's interpreter agree on random expressions", () => {
  const rng = seededRng(1);
  let values = 0;
  for (let i = 0; i < 2_000; i++) {
    const expression = expressionOf(rng, "IDSBL".charAt(i % 5), 3);
    const budget = { instructions: PIPELINE_LIMITS.pipelineInstructions };
    const compiled = compileValue(expression, budget);
    assert.ok(compiled.ok, expression);
    const own = outcomeOf(() => compiled.value(new EvaluationContext(record(JSON_VALUE))));
    const expected = outcomeOf(() => evaluate(expression, { record: { json: JSON_VALUE } }));
    assert.deepEqual(own instanceof Double ? own.value : own, expected, expression);
    if (own !== "fails") values++;
  }
  assert.ok(values > 1_000);
});
