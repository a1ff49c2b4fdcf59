import assert from "node:assert/strict";
import type { Field } from "../../../model/record/mod.ts";
import { moneyConverterFor } from "./money.ts";

function convert(json: string, to: string, sample?: string): string {
  const native = { dialect: "postgres", name: "money", sample };
  const field: Field = { name: "m", type: { kind: "string" }, isNullable: true, native };
  return moneyConverterFor(to, field)?.(json, "m") ?? json;
}

Deno.test("money keeps its amount between two lc_monetary", () => {
  assert.equal(convert('"-1.234,50 €"', "$0.00", "0,00 €"), '"-1234.5"');
  assert.equal(convert('"($1,234.56)"', "0,00 €", "$0.00"), '"-1234,56"');
  assert.equal(convert('"￥1,234"', "0,00 €", "￥0"), '"1234"');
  assert.equal(convert("12.34", "0,00 €"), '"12,34"');
  assert.equal(convert('"1.234"', "0,00 €"), '"1.234"');
  assert.throws(() => convert('"$1.25"', "￥0", "$0.00"), /more decimal places/);
});
