/** Inputs that are within the limits, and cost as much time or memory as they can. */
import { gzipSync } from "node:zlib";

export type HeavyInput = {
  readonly name: string;
  readonly title: string;
  readonly source: "http" | "poll" | "file";
  readonly options?: object;
  readonly body: () => string | Uint8Array<ArrayBuffer>;
  /** The records in the body. */
  readonly count: number;
  /** `table` is the path of a file with the text of `table`. */
  readonly steps?: (table: string) => readonly object[];
  readonly table?: () => string;
};

function repeat(count: number, item: (i: number) => string, separator = ","): string {
  return Array.from({ length: count }, (_, i) => item(i)).join(separator);
}

function item(i: number): string {
  return `{"id":${i},"email":"user${i}@example.com","price":12.5,"tags":["a","b"],` +
    '"at":"2026-01-02T03:04:05Z"}';
}

function order(itemCount: number): string {
  return `{"id":1,"items":[${repeat(itemCount, item)}]}`;
}

function csv(rowCount: number): string {
  return `id,name,city\n${repeat(rowCount, (i) => `${i},customer ${i},city ${i % 100}\n`, "")}`;
}

function posted(name: string, title: string, body: () => string, ...steps: object[]): HeavyInput {
  return { name, title, source: "http", body, count: 1, steps: () => steps };
}

const SPLIT_WITH_ORDER = { split: { field: "items", set: { order: "record.json" } } };

export const HEAVY_INPUTS: readonly HeavyInput[] = [
  {
    name: "poll",
    title: "poll of 26 MB, 250,000 items",
    source: "poll",
    options: { items: "items" },
    body: () => order(250_000),
    count: 250_000,
  },
  {
    name: "poll_since",
    title: "the same with since",
    source: "poll",
    options: {
      items: "items",
      since: { field: "at", start: "2026-01-01" },
      method: "POST",
      body: { since: "${since}" },
    },
    body: () => order(250_000),
    count: 250_000,
  },
  {
    name: "poll_csv",
    title: "poll of 500,000 CSV rows, gzip",
    source: "poll",
    options: { format: "csv" },
    body: () => new Uint8Array(gzipSync(csv(500_000))),
    count: 500_000,
  },
  posted(
    "split",
    "order of 316 KB, copied to each item, then cut",
    () => order(3_150),
    SPLIT_WITH_ORDER,
    {
      remove: ["order.items"],
    },
  ),
  posted("split_whole", "the same, not cut", () => order(3_150), SPLIT_WITH_ORDER),
  {
    name: "split_batch",
    title: "200 orders of 20 KB, copied to each item",
    source: "http",
    body: () => repeat(200, () => order(200), "\n"),
    count: 200,
    steps: () => [SPLIT_WITH_ORDER],
  },
  posted(
    "split_chain",
    "two splits, 5,000 x 5,000 items",
    () => `{"a":[${repeat(5_000, () => "{}")}]}`,
    { split: { field: "a", set: { a: "record.json.a" } } },
    { split: "a" },
  ),
  posted(
    "multiply",
    "set that repeats 600 KB 1,000 times",
    () => `{"text":"${"x".repeat(500_000)}","items":[${repeat(1_000, item)}]}`,
    {
      set: { all: "record.json.items.map(i, record.json)" },
    },
  ),
  posted("mask", "record of 6 MB, mask with hash", () => order(57_000), {
    mask: { fields: ["items.email"], with: "hash", secret: { env: "PATH" } },
  }),
  posted("stars", "string of 8 MB, mask with stars", () => `{"a":"${"x".repeat(8e6)}"}`, {
    mask: ["a"],
  }),
  posted(
    "edits",
    "record of 7 MB, six transforms",
    () => order(67_000),
    { filter: "record.json.id == 1" },
    { parse: { "items.at": "date" } },
    { rename: { "items.email": "mail" } },
    { remove: ["items.price"] },
    { keep: ["items.id", "items.mail"] },
    { flatten: {} },
  ),
  posted(
    "wide",
    "record of 400,000 fields, flatten",
    () => `{"a":{${repeat(400_000, (i) => `"f${i}":1`)}}}`,
    { flatten: {} },
  ),
  {
    name: "tiny",
    title: "record of 2 million empty objects, remove",
    source: "file",
    body: () => `{"id":1,"items":[${repeat(2_000_000, () => "{}")}]}\n`,
    count: 1,
    steps: () => [{ remove: ["items.a"] }],
  },
  {
    name: "post",
    title: "post of 11 MB, 9,000 records",
    source: "http",
    body: () => `[${repeat(9_000, () => order(13))}]`,
    count: 9_000,
  },
  {
    name: "post_many",
    title: "post of 100,000 CSV rows, gzip",
    source: "http",
    options: { format: "csv" },
    body: () => new Uint8Array(gzipSync(csv(100_000))),
    count: 100_000,
  },
  {
    name: "lookup",
    title: "lookup in 500,000 CSV rows",
    source: "http",
    body: () => item(7),
    count: 1,
    table: () => csv(500_000),
    steps: (file) => [{ lookup: { file, key: "record.json.id", column: "id", into: "customer" } }],
  },
];
