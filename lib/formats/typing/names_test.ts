import assert from "node:assert/strict";
import { toSnakeCase } from "../../steps/names.ts";
import { tableNameOf } from "./names.ts";

Deno.test("a name in snake case keeps its words, digits and letters", () => {
  const names = {
    " Order  ID ": "order_id",
    "customerIDs": "customer_ids",
    "HTTPStatus2xx": "http_status2xx",
    "line1Total": "line1_total",
    "Größe (m²)": "größe_m2",
    "Gro\u0308sseÄnderung": "grösse_änderung",
    "名前": "名前",
    "% done": "percent_done",
    "Order #": "order_number",
    "Buyer's name": "buyers_name",
    "2026Q1": "2026q1",
    "?": "?",
  };
  for (const [name, expected] of Object.entries(names)) assert.equal(toSnakeCase(name), expected);
});

Deno.test("a table has the name of its file, without the extensions", () => {
  const paths = ["in/orders.csv.gz", "sales.2026.01.xlsx", "s3://b/part.snappy.parquet", "stdin"];
  assert.deepEqual(paths.map(tableNameOf), ["orders", "sales.2026.01", "part", "stdin"]);
});
