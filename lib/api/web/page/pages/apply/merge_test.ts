import assert from "node:assert/strict";
import { mergeTexts } from "./merge.ts";

Deno.test("changes of different lines are merged, and those of the same lines are not", () => {
  const cases: [mine: string, theirs: string, merged: string | undefined][] = [
    ["aXcd", "abYd", "aXYd"],
    ["abcd", "Yabd", "Yabd"],
    ["aXcd", "aXcdY", "aXcdY"],
    ["bcd", "abcYd", "bcYd"],
    ["aXcd", "aYcd", undefined],
    ["abXcd", "abYcd", undefined],
    ["ad", "abYcd", undefined],
  ];
  const toText = (letters: string): string => [...letters].join("\n");
  for (const [mine, theirs, merged] of cases) {
    const expected = merged && toText(merged);
    assert.equal(mergeTexts(toText("abcd"), toText(mine), toText(theirs)), expected);
    assert.equal(mergeTexts(toText("abcd"), toText(theirs), toText(mine)), expected);
  }
});
