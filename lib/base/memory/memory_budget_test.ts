import assert from "node:assert/strict";
import { VirtualTime } from "../../../tests/support/virtual_time.ts";
import { MEMORY_LIMITS, MIB } from "../mod.ts";
import { type ClaimKind, ENDLESS_MEMORY, MemoryBudget } from "./memory_budget.ts";

/** A budget of 100 MiB. */
function open() {
  const time = new VirtualTime();
  const node = { hasRoom: true, hasGarbage: false, unstoredMib: 0 };
  const gauge = {
    ...ENDLESS_MEMORY,
    budgetBytes: () => 100 * MIB,
    hasRoom: () => node.hasRoom,
    mayHaveGarbage: () => node.hasGarbage,
  };
  const budget = new MemoryBudget(gauge, time, () => node.unstoredMib * MIB);
  const granted: string[] = [];
  const pressed = new Set<string>();
  const claim = (name: string, kind: ClaimKind = "read") => {
    const own = budget.open(kind, () => pressed.add(name));
    return {
      take(mib: number, signal?: AbortSignal) {
        Promise.resolve(own.take(mib * MIB, signal))
          .then(() => granted.push(name), () => granted.push(`not ${name}`));
        return this;
      },
      close: own.close,
    };
  };
  /** Returns the claims that have got memory since the last call. */
  const after = async (ms = 0): Promise<string> => {
    await time.advance(ms);
    return granted.splice(0).join();
  };
  return { time, node, budget, claim, after, pressed };
}

Deno.test("claims get memory in their order, and a small one needs no turn", async () => {
  const { budget, claim, after, time } = open();
  const a = claim("a").take(60);
  const b = claim("b").take(60);
  claim("c").take(10);
  claim("small").take(1);
  assert.deepEqual([await after(), budget.isOpen], ["a,small", false]);
  a.close();
  assert.equal(await after(), "b,c");
  b.close();
  assert.deepEqual([budget.isOpen, time.next], [true, undefined]);
});

Deno.test("small claims take their turn once they have half of the budget", async () => {
  const { claim, after } = open();
  for (let i = 0; i < 52; i++) claim(`${i}`).take(2);
  assert.equal((await after()).split(",").length, 50);
});

Deno.test("of claims that all wait for more, only the oldest exceeds the budget", async () => {
  const { claim, after } = open();
  const a = claim("a").take(50);
  const b = claim("b").take(50);
  await after();
  b.take(30);
  assert.equal(await after(), "");
  a.take(30);
  assert.equal(await after(), "a");
  a.take(30);
  assert.equal(await after(), "a");
  a.close();
  assert.equal(await after(), "b");
});

Deno.test("a delivery goes on while reads have the budget, but no read outruns the disk", async () => {
  const { claim, after, node } = open();
  const read = claim("read").take(100);
  claim("next").take(50);
  claim("delivery", "delivery").take(50);
  assert.equal(await after(), "read,delivery");
  node.unstoredMib = 60;
  read.close();
  assert.equal(await after(500), "");
  node.unstoredMib = 0;
  assert.equal(await after(MEMORY_LIMITS.checkMs), "next");
});

Deno.test("a claim above the budget waits for the garbage of the one before", async () => {
  const { claim, after, node } = open();
  Object.assign(node, { hasRoom: false, hasGarbage: true });
  claim("a").take(150);
  assert.equal(await after(500), "");
  node.hasGarbage = false;
  assert.equal(await after(MEMORY_LIMITS.checkMs), "a");
});

Deno.test("a slow holder is pressed, and keeps others waiting only if memory is really short", async () => {
  const { claim, after, node, pressed } = open();
  claim("slow").take(90);
  await after();
  node.hasRoom = false;
  claim("b").take(50);
  assert.deepEqual([await after(60_000), [...pressed]], ["", ["slow"]]);
  node.hasRoom = true;
  assert.equal(await after(MEMORY_LIMITS.settleMs.read), "b");
});

Deno.test("a wait that is given up lets the next claim pass", async () => {
  const { claim, after } = open();
  const abort = new AbortController();
  claim("a").take(60);
  claim("b").take(60, abort.signal);
  claim("c").take(10);
  await after();
  abort.abort();
  assert.deepEqual((await after()).split(",").sort(), ["c", "not b"]);
});

Deno.test("sources of work queues share a quarter of the budget while they run", async () => {
  const { budget } = open();
  const sizes: number[] = [];
  await budget.withShare(async (getBytes) => {
    await budget.withShare(() => Promise.resolve(void sizes.push(getBytes() / MIB)));
    sizes.push(getBytes() / MIB);
  });
  assert.deepEqual(sizes, [12.5, 25]);
});

Deno.test("spare memory goes to as many patient claims as fit, when no other waits", async () => {
  const { budget, claim, after } = open();
  const holder = claim("a", "delivery").take(90);
  let count = 0;
  const { signal } = new AbortController();
  for (let i = 0; i < 3; i++) void budget.whenSpare(40 * MIB, signal).then(() => count++);
  await after(5_000);
  assert.equal(count, 0);
  holder.close();
  await after(MEMORY_LIMITS.checkMs);
  assert.equal(count, 2);
});
