import assert from "node:assert/strict";
import * as fc from "fast-check";
import { assertProperty } from "../arbitraries_test.ts";
import { type PartitionPlan, type PlanMember, planPartitions } from "./partition_plan.ts";

type PartitionsById = Readonly<Record<string, readonly number[]>>;

function members(ids: string, preferences: PartitionsById = {}): PlanMember[] {
  return [...ids].map((id) => ({ serviceId: id, preferences: preferences[id] ?? [] }));
}

function plan(
  partitionCount: number,
  members: readonly PlanMember[],
  before: PartitionsById = {},
): PartitionsById {
  const owner = (partition: number) =>
    Object.keys(before).find((id) => before[id]?.includes(partition));
  return Object.fromEntries(planPartitions(partitionCount, members, owner));
}

Deno.test("partitions are spread evenly, starting with the lowest id", () => {
  assert.deepEqual(plan(4, members("a")), { a: [0, 1, 2, 3] });
  assert.deepEqual(plan(5, members("ba")), { a: [0, 1, 2], b: [3, 4] });
  assert.deepEqual(plan(2, members("abc")), { a: [0], b: [1], c: [] });
  assert.deepEqual(plan(4, []), {});
});

Deno.test("a new member gets only its share, and the others keep the rest", () => {
  const one = { a: [0, 1, 2, 3, 4, 5] };
  const two = plan(6, members("ab"), one);
  assert.deepEqual(two, { a: [0, 1, 2], b: [3, 4, 5] });
  const three = plan(6, members("abc"), two);
  assert.deepEqual(three, { a: [0, 1], b: [3, 4], c: [2, 5] });
  assert.deepEqual(plan(6, members("bc"), three), { b: [0, 3, 4], c: [1, 2, 5] });
});

Deno.test("among the partitions that must move, members get those that they prefer", () => {
  const before = { a: [0, 1, 2, 3] };
  assert.deepEqual(plan(4, members("ab", { b: [0, 1] }), before), { a: [2, 3], b: [0, 1] });
  assert.deepEqual(plan(4, members("ab", { a: [2, 3] }), before), { a: [2, 3], b: [0, 1] });
  assert.deepEqual(plan(4, members("ab", { a: [0, 1], b: [0] }), before), {
    a: [0, 1],
    b: [2, 3],
  });
  const left = { b: [2, 3], c: [4, 5] };
  assert.deepEqual(plan(6, members("bc", { b: [1], c: [0] }), left), {
    b: [1, 2, 3],
    c: [0, 4, 5],
  });
});

Deno.test("among equally loaded members, the one with preferred partitions releases them", () => {
  const before = { a: [0, 1], b: [2, 3] };
  const withC = members("abc", { c: [2] });
  assert.deepEqual(plan(4, withC, before), { a: [0, 1], b: [3], c: [2] });
});

Deno.test("an extra partition goes to the member that prefers it", () => {
  const before = { a: [0], b: [1] };
  assert.deepEqual(plan(3, members("ab", { b: [2] }), before), { a: [0], b: [1, 2] });
});

Deno.test("preferences alone do not move partitions", () => {
  const before = { a: [0, 1], b: [2, 3] };
  assert.deepEqual(plan(4, members("ab", { a: [2, 3], b: [0, 1] }), before), before);
});

const planMembers = fc.uniqueArray(
  fc.record({
    serviceId: fc.constantFrom(..."abcdefghi", "__proto__"),
    preferences: fc.uniqueArray(fc.nat({ max: 30 }), { maxLength: 6 }),
  }),
  { selector: ({ serviceId }) => serviceId, minLength: 1, maxLength: 9 },
);
/** Previous owners by partition: some are no longer members, and some partitions have none. */
const owners = fc.array(fc.option(fc.constantFrom(..."abcdefghi", "__proto__", "gone")), {
  maxLength: 40,
});
const input = fc.tuple(planMembers, owners);

type Input = readonly [PlanMember[], (string | null)[]];

function planned([members, owners]: Input): PartitionPlan {
  return planPartitions(owners.length, members, (partition) => owners[partition] ?? undefined);
}

Deno.test("every partition has one owner, and shares differ by at most one", async () => {
  await assertProperty(
    fc.property(input, ([members, owners]) => {
      const shares = [...planned([members, owners]).values()];
      const all = shares.flat().sort((a, b) => a - b);
      assert.deepEqual(all, owners.map((_, partition) => partition));
      const sizes = shares.map(({ length }) => length);
      assert.ok(Math.max(...sizes) - Math.min(...sizes) <= 1, sizes.join());
      for (const share of shares) assert.deepEqual(share, share.toSorted((a, b) => a - b));
    }),
    300,
  );
});

Deno.test("no balanced plan moves fewer partitions", async () => {
  await assertProperty(
    fc.property(input, ([members, owners]) => {
      const counts = members.map(({ serviceId }) =>
        owners.filter((owner) => owner === serviceId).length
      );
      const least = Math.floor(owners.length / members.length);
      const extras = owners.length - least * members.length;
      const most = counts.reduce((sum, count) => sum + Math.min(count, least), 0) +
        Math.min(extras, counts.filter((count) => count > least).length);
      let kept = 0;
      for (const [id, partitions] of planned([members, owners])) {
        kept += partitions.filter((partition) => owners[partition] === id).length;
      }
      assert.equal(kept, most);
    }),
    300,
  );
});

Deno.test("the plan does not depend on the order of the members", async () => {
  await assertProperty(fc.property(input, ([members, owners]) => {
    assert.deepEqual(planned([members.toReversed(), owners]), planned([members, owners]));
  }));
});

Deno.test("planning again after the partitions have moved changes nothing", async () => {
  await assertProperty(fc.property(input, ([members, owners]) => {
    const plan = planned([members, owners]);
    const after = owners.map((_, p) => [...plan].find(([, share]) => share.includes(p))?.[0] ?? "");
    assert.deepEqual(planned([members, after]), plan);
  }));
});

Deno.test("no swap of new partitions would satisfy more preferences", async () => {
  await assertProperty(
    fc.property(input, ([members, owners]) => {
      const plan = planned([members, owners]);
      const gained = members.map(({ serviceId, preferences }) => ({
        likes: new Set(preferences),
        partitions: (plan.get(serviceId) ?? []).filter((partition) =>
          owners[partition] !== serviceId
        ),
      }));
      for (const a of gained) {
        for (const b of gained) {
          const swap = a.partitions.some((x) =>
            b.partitions.some((y) =>
              !a.likes.has(x) && a.likes.has(y) && !b.likes.has(y) && a !== b
            )
          );
          assert.ok(!swap, JSON.stringify([...plan]));
        }
      }
    }),
    300,
  );
});
