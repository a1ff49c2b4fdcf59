import assert from "node:assert/strict";
import { findBackfill, formatPeriod, lastPeriod } from "./periods.ts";
import { checkCron, checkTimeZone, lastSlot, slotsAfter } from "./schedule.ts";
import { findCycle, sortByAfter } from "./order.ts";

const iso = (time: number) => new Date(time).toISOString().slice(0, 16);
const at = (text: string) => Date.parse(`${text}Z`);

const SLOTS = [
  ["a skipped time runs at the change", "30 2 * * *", "Europe/Berlin", "2027-03-27T00:00", [
    "2027-03-27T01:30",
    "2027-03-28T01:00",
    "2027-03-29T00:30",
  ]],
  ["two skipped times run once", "15,45 2 * * *", "Europe/Berlin", "2027-03-28T00:00", [
    "2027-03-28T01:00",
    "2027-03-29T00:15",
  ]],
  ["a repeated time runs the first time", "30 2 * * *", "Europe/Berlin", "2027-10-30T12:00", [
    "2027-10-31T00:30",
    "2027-11-01T01:30",
  ]],
  [
    "a repeated time does not run in the second pass",
    "30 2 * * *",
    "Europe/Berlin",
    "2027-10-31T01:10",
    ["2027-11-01T01:30"],
  ],
  [
    "an hourly job keeps its pace in a repeated hour",
    "0 * * * *",
    "Europe/Berlin",
    "2027-10-30T23:30",
    ["2027-10-31T00:00", "2027-10-31T01:00", "2027-10-31T02:00"],
  ],
  [
    "an hourly job keeps its pace in a skipped hour",
    "30 * * * *",
    "America/New_York",
    "2027-03-14T06:00",
    ["2027-03-14T06:30", "2027-03-14T07:30"],
  ],
  ["a day without a midnight has its slot", "@daily", "America/Santiago", "2027-09-04T12:00", [
    "2027-09-05T04:00",
    "2027-09-06T03:00",
  ]],
  ["a zone can have half hours", "0 * * * *", "Asia/Kolkata", "2027-01-01T00:00", [
    "2027-01-01T00:30",
    "2027-01-01T01:30",
  ]],
  ["the day or the weekday matches", "0 0 1 * MON", "UTC", "2027-03-28T00:00", [
    "2027-03-29T00:00",
    "2027-04-01T00:00",
    "2027-04-05T00:00",
  ]],
  ["a weekday with a star restricts the day", "0 0 10,27 * */2", "UTC", "2027-01-01T00:00", [
    "2027-01-10T00:00",
    "2027-02-27T00:00",
  ]],
  ["February 29 comes in leap years", "0 0 29 2 *", "UTC", "2027-01-01T00:00", [
    "2028-02-29T00:00",
    "2032-02-29T00:00",
  ]],
] as const;

for (const [name, cron, timeZone, after, expected] of SLOTS) {
  Deno.test(`slots: ${name}`, () => {
    const slots = slotsAfter({ cron, timeZone }, at(after)).take(expected.length).toArray();
    assert.deepEqual(slots.map(iso), expected);
    for (const [i, slot] of slots.entries()) {
      assert.equal(lastSlot({ cron, timeZone }, slot), slot);
      if (i > 0) assert.equal(lastSlot({ cron, timeZone }, slot - 1), slots[i - 1]);
    }
  });
}

Deno.test("an invalid schedule names its error", () => {
  assert.match(checkCron("61 * * * *") ?? "", /Invalid value for minute: 61/);
  assert.match(checkCron("0 0 31 2 *") ?? "", /matches no date/);
  assert.match(checkCron("2027-01-01T00:00:00") ?? "", /must be a cron expression/);
  assert.equal(checkCron("*/5 * * * * *"), undefined);
  assert.match(checkTimeZone("Berlin") ?? "", /must be a time zone/);
});

Deno.test("a backfill has the complete periods that start in its range, in the zone of the job", () => {
  const schedule = { cron: "0 2 * * *", timeZone: "Europe/Berlin" };
  const now = at("2027-03-30T12:00");
  const range = (from: string, to: string) =>
    formatPeriod(findBackfill(schedule, { from, to }, now), schedule.timeZone);
  assert.equal(
    range("2027-03-01", "2027-03-03"),
    "2027-03-01T02:00:00+01:00 to 2027-03-03T02:00:00+01:00",
  );
  assert.equal(
    range("2027-03-29T00:00Z", "2028-01-01"),
    "2027-03-29T02:00:00+02:00 to 2027-03-30T02:00:00+02:00",
  );
  assert.throws(() => range("2027-03-01", "2027-03-01"), /no complete period/);
  assert.throws(() => range("1.3.2027", "2027-03-02"), /from: must be a date/);
  assert.deepEqual(lastPeriod(schedule, now), {
    start: at("2027-03-29T00:00"),
    end: at("2027-03-30T00:00"),
  });
});

Deno.test("jobs follow those that they wait for, and a cycle is named", () => {
  const upstreamsIn = (graph: Record<string, string[]>) => (id: string) =>
    (graph[id] ?? []).map((jobId) => ({ jobId, allowsDeadLetters: false }));
  assert.deepEqual(sortByAfter(["c", "a", "b"], upstreamsIn({ c: ["b", "x"], b: ["a"] })), [
    "a",
    "b",
    "c",
  ]);
  assert.equal(findCycle("a", upstreamsIn({ a: ["b", "c"], b: ["d"], c: ["d"] })), undefined);
  assert.match(
    findCycle("a", upstreamsIn({ a: ["b"], b: ["c"], c: ["a"] })) ?? "",
    /a after b after c after a/,
  );
});
