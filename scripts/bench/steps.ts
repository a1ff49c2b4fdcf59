import { RecordList } from "../../lib/model/record/mod.ts";
import { record, testContext, withFolder } from "../../lib/steps/fixtures_test.ts";
import { findStep, type OpenStep, openStep } from "../../lib/engine/catalog/mod.ts";
import { type Bench, format, percentile } from "./bench.ts";

const [ROUNDS, BATCH] = [2_000, 100];

const ORDER = {
  id: 12345,
  status: "new",
  net: 19.99,
  amount: "12.50",
  at: "2026-12-17T10:00:00Z",
  customer: { email: "jane@example.com", name: "Jane Doe" },
  items: [{ sku: "a", n: 1 }, { sku: "b", n: 2 }],
  note: "a text of some length",
};

const ACCESS_LOG = {
  line:
    '203.0.113.7 - jane [17/Dec/2026:10:00:00 +0100] "GET /orders/12345?page=2 HTTP/1.1" 200 5120 ' +
    '"https://example.com/" "Mozilla/5.0 (X11; Linux x86_64)"',
};
const LOGFMT = { line: 'time=2026-12-17T10:00:00Z level=info msg="order paid" id=12345 took=12ms' };
const REGEX = String.raw`^(?P<ip>\S+) \S+ \S+ \[(?P<at>.+?)\] "(?P<request>[^"]*)" (?P<status>\d+)`;
/** Placeholder for a table of 10,000 rows. */
const TABLE = "table.csv";

/** The payload is `ORDER` by default. Every record has another id. */
const CASES: readonly [name: string, options: unknown, payload?: object][] = [
  ["filter", `record.json.status != "cancelled"`],
  ["set", { gross: "record.json.net * 1.19" }],
  ["set", { gross: "round(record.json.net * 1.19, 2)", name: `record.json.status + "!"` }],
  ["remove", ["note", "customer.email"]],
  ["rename", { note: "text" }],
  ["mask", ["customer.email", "note"]],
  ["mask", { fields: ["customer.email"], with: "hash", secret: { env: "SECRET" } }],
  ["parse", { amount: "number" }],
  ["parse", { at: "timestamp" }],
  ["parse", { line: "access_log" }, ACCESS_LOG],
  ["parse", { line: "logfmt" }, LOGFMT],
  ["parse", { line: { regex: REGEX } }, ACCESS_LOG],
  ["split", "items"],
  ["keep", ["id", "net", "customer.name"]],
  ["flatten", {}],
  ["lookup", { file: TABLE, column: "id", key: "record.json.id % 10000", into: "row" }],
  ["dedupe", { key: "record.json.id", within: "1h" }],
  ["set", { name: "record.json.customer.name.lower()" }],
  ["set", { day: 'formatTime(record.json.at, "%F", "Europe/Berlin")' }],
  ["set", { uuid: "uuid()" }],
];

export const steps: Bench = {
  name: "steps",
  title: "time of a built-in transform per record, in batches of 100",
  async run({ scale }) {
    const rows = [["transform", "fastest µs", "median µs"]];
    await withFolder(async (folder) => {
      const lines = Array.from({ length: 10_000 }, (_, i) => `${i},name ${i},DE\n`);
      await Deno.writeTextFile(`${folder}/${TABLE}`, `id,name,country\n${lines.join("")}`);
      const context = testContext({ folder, env: { SECRET: "key" } });
      for (const [name, options, payload = ORDER] of CASES) {
        const kind = findStep("transform", name);
        if (kind === undefined) throw new Error(`no transform ${name}`);
        const text = JSON.stringify(options);
        const step = openStep(kind, JSON.parse(text.replace(TABLE, `${folder}/${TABLE}`)), context);
        const times = await measure(step, payload, Math.ceil(ROUNDS * scale));
        const row = [percentile(times, 0), percentile(times, 0.5)].map((time) => format(time, 1));
        rows.push([`${name}: ${text}`, ...row]);
      }
    });
    return rows;
  },
};

/** Microseconds per record of each round. */
async function measure(step: OpenStep, payload: object, rounds: number): Promise<number[]> {
  const { signal } = new AbortController();
  const times: number[] = [];
  for (let round = 0; round < rounds; round++) {
    const records = Array.from({ length: BATCH }, (_, i) => {
      const id = 10_000 + round * BATCH + i;
      return record({ ...payload, id }, { sequence: id });
    });
    const start = performance.now();
    const results = await step.call(RecordList.of(records), signal);
    times.push((performance.now() - start) * 1_000 / BATCH);
    if (results[0]?.kind === "failed") throw new Error(results[0].error);
  }
  return times;
}
