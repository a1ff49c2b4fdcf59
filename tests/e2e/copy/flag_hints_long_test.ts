import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { copy, jobFolder } from "../../support/jobs.ts";

const ORDERS = "--read dateOrder=dmy or --read dateOrder=mdy";

/** What reports the message, the input, further arguments, and the flags that follow it. */
const CASES = [
  ["a warning", "day\n01/02/2026\n", [], ORDERS],
  [
    "a dead letter of the sink",
    "name\n=1+1\n",
    [],
    "--write escapeFormulas=true or --write escapeFormulas=false",
  ],
  ["an error", "a,b;c\n1,2;3\n", [], '--read delimiter=";" or --read delimiter=","'],
  ["a dead letter", "day\n01/02/2026\n", ["--type", "day=date"], ORDERS],
  [
    "a row in another encoding",
    Uint8Array.of(0x61, 0x0a, 0xe4, 0x0a),
    [],
    "--read encoding=windows-1252",
  ],
] as const;

for (const [kind, input, flags, hint] of CASES) {
  Deno.test(`copy shows the flags for the options of ${kind}`, async () => {
    await using folder = await jobFolder({});
    await Deno.writeFile(`${folder.path}/in.csv`, Buffer.from(input));
    const { err } = await copy(folder.path, ["in.csv", "out.csv", ...flags]);
    assert.deepEqual(err.match(/^ {2}with copy: .*$/gm), [`  with copy: ${hint}`], err);
  });
}
