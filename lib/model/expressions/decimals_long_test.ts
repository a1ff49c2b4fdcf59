import assert from "node:assert/strict";
import postgres from "postgres";
import { createDatabase } from "../../../tests/support/shared_servers.ts";
import { PIPELINE_LIMITS, type Rng, seededRng } from "../../base/mod.ts";
import { record } from "../../steps/fixtures_test.ts";
import { compileJson } from "./cel_json.ts";
import { EvaluationContext } from "./record.ts";

const EXPRESSIONS = 10_000;
const PER_QUERY = 500;

/** The same calculation in CEL and in SQL. */
type Pair = readonly [cel: string, sql: string];

/** PostgreSQL chooses another number of digits for a quotient, so this one is rounded from 400. */
const QUOTIENT =
  `create function quotient(a numeric, b numeric) returns numeric language plpgsql as $$
  declare
    q numeric := round(a, scale(a) + 400) / b;
    exponent int := length(trunc(abs(q) * 1e300)::text) - 301;
  begin
    q := trim_scale(round(q, 33 - exponent));
    return round(q, greatest(scale(q), scale(a) - scale(b)));
  end $$`;

/** `A` and `B` are operands, `N` is a count of digits. */
const NUMBERS: readonly Pair[] = [
  ["(A + B)", "(A + B)"],
  ["(A - B)", "(A - B)"],
  ["(A * B)", "(A * B)"],
  ["cel.bind(d, B, d == 0 ? d : A / d)", "(case when B = 0 then B else quotient(A, B) end)"],
  ["cel.bind(d, B, d == 0 ? d : A % d)", "coalesce(A % nullif(B, 0), B)"],
  ["((N * 7 + 1) / 7)", "quotient(N * 7 + 1, 7)"],
  ["(-(A))", "(-(A))"],
  ["round(A, N)", "round(A, N)"],
  ["math.round(A)", "round(A)"],
  ["math.floor(A)", "floor(A)"],
  ["math.ceil(A)", "ceil(A)"],
  ["math.trunc(A)", "trunc(A)"],
  ["math.abs(A)", "abs(A)"],
  ["math.sign(A)", "sign(A)"],
  ["math.greatest(A, B)", "greatest(A, B)"],
  ["[A, B].min()", "least(A, B)"],
  ["[A, B].sum()", "(A + B)"],
];

const RESULTS: readonly Pair[] = [
  ...Array<Pair>(4).fill(["string(A)", "A"]),
  ["A + 0", "A"],
  ['"%.Nf".format([A])', "round(A, N)"],
  ["int(A % 1e18)", "trunc(A % 1e18)"],
  ["A < B", "A < B"],
  ["A >= B", "A >= B"],
  ["A == round(A, N)", "A = round(A, N)"],
  ["A in [B, round(A, N)]", "A in (B, round(A, N))"],
];

class RandomExpression {
  /** The JSON of the numbers in the payload. */
  readonly #values: string[] = [];
  readonly pair: Pair;

  constructor(private readonly rng: Rng) {
    this.pair = this.#fill(this.#pick(RESULTS), this.#below(4));
  }

  get payload(): string {
    const fields = this.#values.map((text, i) => `"n${i}":${text}`);
    return `{${[...fields, `"all":[${this.#values}]`]}}`;
  }

  #below(end: number): number {
    return Math.floor(this.rng.next() * end);
  }

  #pick<T>(items: readonly T[]): T {
    return items[this.#below(items.length)] as T;
  }

  #fill(form: Pair, depth: number): Pair {
    const digits = String(this.#pick([0, 1, 2, 2, 6, 15, 24]));
    const parts = { A: this.#operand(depth), B: this.#operand(depth), N: [digits, digits] };
    const write = (side: 0 | 1): string =>
      form[side].replaceAll(/[ABN]/g, (name) => parts[name as "A"][side]);
    return [write(0), write(1)];
  }

  #operand(depth: number): Pair {
    if (depth > 0) return this.#fill(this.#pick(NUMBERS), this.#below(depth));
    const text = this.#number();
    const sql = `'${text}'::numeric`;
    // A literal without a point or an exponent is an `int`.
    if (/[.e]/.test(text) && this.#below(3) === 0) return [`(${text})`, sql];
    const index = this.#values.push(text) - 1;
    return [this.#pick([`record.json.n${index}`, `record.json.all[${index}]`]), sql];
  }

  /** Most lengths are small, or close to where small numbers end. */
  #number(): string {
    const alphabet = this.#pick(["0123456789", "0123456789", "9", "05", "0001"]);
    const digits = (lengths: readonly number[]): string =>
      Array.from({ length: this.#pick(lengths) }, () => this.#pick([...alphabet])).join("");
    const whole = digits([0, 1, 1, 2, 3, 7, 8, 13, 15, 16, 19, 30]).replace(/^0+/, "") || "0";
    const fraction = digits([0, 0, 1, 2, 2, 3, 7, 14, 23]);
    const exponent = this.#below(10) === 0 ? `e${this.#below(25) - 12}` : "";
    return `${this.#pick(["", "", "-"])}${whole}${fraction && "."}${fraction}${exponent}`;
  }
}

function evaluate({ pair: [cel], payload }: RandomExpression): string {
  const compiled = compileJson(cel, { instructions: PIPELINE_LIMITS.patternInstructions });
  assert.ok(compiled.ok, cel);
  return compiled.value(new EvaluationContext(record(payload))).replaceAll('"', "");
}

Deno.test("random expressions give the digits and the scale of PostgreSQL's numeric", async () => {
  await using database = await createDatabase();
  const sql = postgres(database.url, { max: 1 });
  try {
    await sql.unsafe(QUOTIENT);
    const rng = seededRng(1);
    for (let count = 0; count < EXPRESSIONS; count += PER_QUERY) {
      const expressions = Array.from({ length: PER_QUERY }, () => new RandomExpression(rng));
      const rows = expressions.map(({ pair }) => `((${pair[1]})::text)`);
      const expected = await sql.unsafe(`values ${rows}`).values();
      for (const [i, it] of expressions.entries()) {
        assert.equal(evaluate(it), expected[i]?.[0], `${it.pair[0]} for ${it.payload}`);
      }
    }
  } finally {
    await sql.end();
  }
});
