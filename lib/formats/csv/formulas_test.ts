import assert from "node:assert/strict";
import { isFormula } from "./formulas.ts";

const FORMULAS = [
  "=A1",
  " \t\r=1+1",
  "\0=1+1",
  "＝1+1",
  "@SUM(A1)",
  "＠SUM（A1）",
  "+LOG10(5)",
  '+HYPERLINK ("http://example.com")',
  "+WEBSERVICE (CHAR (104))",
  "+cmd|' /C calc'!A0",
  "-2+3+cmd|x",
  "+'[book.xlsx]Sheet 1'!A1",
  "-A1*2",
  "+1+1",
  "+1-1",
  "- 2 + 3",
  "-(1+2)",
  "-price*2",
  '+"a"&A1',
];

const TEXTS = [
  "+49 30 1234",
  "+1-555-123-4567",
  "+49 (0)30/1234-56",
  "+1(555)123-4567 x12",
  "+1-800-FLOWERS",
  "-",
  "---",
  "+/- 5",
  "- item",
  "- well-known item (optional)",
  "- see the file(s)",
  "@ann",
  "@ann-marie (admin)",
  "@scope/name",
  "--dry-run",
  "-5",
  "-1.5e-7",
  "-1,234.50",
  "-Infinity",
  "-73.98, -40.1",
  "-100:30:00",
  "-0044-03-15",
  "-1 days +02:03:00",
  "+1 for this!",
  "\tindented",
  "a=1",
];

Deno.test("text that a spreadsheet would run is a formula, and other text is none", () => {
  assert.deepEqual(FORMULAS.filter((it) => !isFormula(it)), []);
  assert.deepEqual(TEXTS.filter(isFormula), []);
});

Deno.test("a value of megabytes is judged without backtracking", () => {
  for (const part of ["a", " ", "a (", "1", "1.", '"', "(", "a ( "]) {
    isFormula(`+${part.repeat(500_000)}?`);
  }
});
