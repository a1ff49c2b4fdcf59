/** Jobs on nested events, whose fields are always the same, optional, or never the same. */
import { createFileJob } from "./file_job.ts";
import { type Job, orderOf, STEPS } from "./job.ts";

export const NESTED_STEPS: readonly object[] = [
  ...STEPS,
  { set: { city: "record.json.customer.city" } },
  { remove: ["customer.email"] },
  { rename: { at: "ordered_at" } },
];

const NESTED_MAPPING = `root = this
root.gross = this.net * 1.19
root.city = this.customer.city
root.customer.email = deleted()
root.ordered_at = this.at
root.at = deleted()
root = if this.status == "cancelled" { deleted() }`;

const FIRST_LONG_ID = 1_790_000_000_000_000_000n;

function eventOf(id: number): Readonly<Record<string, unknown>> {
  const { status, net, email, at } = orderOf(id);
  const customer = { name: `Zoë Müller ${id % 9_973}`, email, city: "Besançon" };
  return { id, status, net, at, customer, items: [{ sku: "thé", count: id % 7 }] };
}

/** Each of three fields is in half of the events, without a short period. */
function mixedLineOf(id: number): string {
  const { status, net, at, customer, items } = eventOf(id);
  const bits = Math.imul(id, 0x9e3779b1) >>> 29;
  const fields = JSON.stringify({
    status,
    coupon: bits & 1 ? `SAVE${id % 50}` : undefined,
    net,
    at,
    is_gift: bits & 2 ? true : undefined,
    customer,
    items,
    referrer: bits & 4 ? "newsletter" : undefined,
  });
  return `{"id":${FIRST_LONG_ID + BigInt(id)},${fields.slice(1)}`;
}

export const nestedJob: Job = createFileJob({
  name: "nested",
  title: "JSON lines with nested objects and accents, five steps, to a file",
  records: 500_000,
  lineOf: (id) => JSON.stringify(eventOf(id)),
  steps: NESTED_STEPS,
  mapping: NESTED_MAPPING,
});

export const mixedJob: Job = createFileJob({
  name: "mixed",
  title: "nested JSON lines with three optional fields and 19-digit ids, five steps, to a file",
  records: 500_000,
  lineOf: mixedLineOf,
  steps: NESTED_STEPS,
  mapping: NESTED_MAPPING,
});

export const newKeysJob: Job = createFileJob({
  name: "new_keys",
  title: "nested JSON lines with two keys that never repeat, five steps, to a file",
  records: 500_000,
  lineOf: (id) => JSON.stringify({ [`first_${id}`]: 1, ...eventOf(id), [`last_${id}`]: 2 }),
  steps: NESTED_STEPS,
  mapping: NESTED_MAPPING,
});

export const flattenJob: Job = createFileJob({
  name: "flatten",
  title: "nested JSON lines, keep, flatten, filter, set, to a file",
  records: 500_000,
  lineOf: (id) => JSON.stringify(eventOf(id)),
  steps: [
    { keep: ["id", "status", "net", "customer.name", "customer.city"] },
    { flatten: {} },
    ...STEPS,
  ],
  mapping: `root.id = this.id
root.status = this.status
root.net = this.net
root.customer_name = this.customer.name
root.customer_city = this.customer.city
root.gross = this.net * 1.19
root = if this.status == "cancelled" { deleted() }`,
});
