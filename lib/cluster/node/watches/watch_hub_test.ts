import assert from "node:assert/strict";
import { integerBetween, seededRng, WATCH_LIMITS } from "../../../base/mod.ts";
import type { Command, ServiceEvent, ServiceFilter } from "../../state/mod.ts";
import { settled, VirtualTime } from "../../../../tests/support/virtual_time.ts";
import type { WatchItem, WatchListener } from "../api.ts";
import { ALL_SERVICES, fails, health, Replica, spec } from "../fixtures_test.ts";
import { ChangeHistory } from "./change_history.ts";
import { sortByChange, WatchHub } from "./watch_hub.ts";

/** Services that are sent in one event-loop turn. */
const PER_TURN = 200;

function history(events: number, start = 0): ChangeHistory<ServiceEvent> {
  return new ChangeHistory({ events, bytes: Infinity, estimateBytes: () => 1_000 }, start);
}

/** A replicated state and its watch hub. */
class Node {
  readonly time = new VirtualTime();
  readonly replica = new Replica();
  readonly hub: WatchHub;

  constructor(historyEvents: number = WATCH_LIMITS.historyEvents) {
    this.hub = new WatchHub(this.time, history(historyEvents), 0, []);
  }

  get revision(): number {
    return this.replica.index;
  }

  apply(command: Command): void {
    const { event } = this.replica.apply(command);
    this.hub.advance(this.revision, event);
  }

  register(id: string, labels: Record<string, string> = {}): void {
    this.apply({
      type: "register",
      service: spec(id, { labels: new Map(Object.entries(labels)) }),
    });
  }

  deregister(id: string): void {
    this.apply({ type: "deregister", serviceId: id, registrationId: "" });
  }

  /** Applies an entry without an event. */
  applyNoop(): void {
    this.hub.advance(++this.replica.index, undefined);
  }

  watch(startRevision = 0, options: Partial<WatchOptions> = {}): Watcher {
    const watcher = new Watcher(options.cancelAfter);
    const all = { filter: ALL_SERVICES, sendBookmarks: false, ...options, listener: watcher };
    watcher.cancel = startRevision === 0
      ? this.hub.watchFromState(all)
      : this.hub.watchFromRevision(startRevision, all);
    return watcher;
  }
}

type WatchOptions = { filter: ServiceFilter; sendBookmarks: boolean; cancelAfter: number };

class Watcher implements WatchListener {
  readonly items: WatchItem[] = [];
  error: Error | undefined;
  cancel: () => void = () => assert.fail("an item arrived before the watch could be cancelled");

  constructor(private readonly cancelAfter = Infinity) {}

  next(item: WatchItem): void {
    assert.equal(this.error, undefined, "an item arrived after the end");
    this.items.push(item);
    assert.ok(this.items.length <= this.cancelAfter, "an item arrived after the cancellation");
    if (this.items.length === this.cancelAfter) this.cancel();
  }

  end(error: Error): void {
    assert.equal(this.error, undefined, "ended twice");
    this.error = error;
  }

  get seen(): string[] {
    return this.items.map((item) =>
      item.type === "bookmark"
        ? `${item.revision} bookmark`
        : `${item.revision} ${item.kind} ${item.service.serviceId}`
    );
  }
}

function byLabel(key: string, value: string): ServiceFilter {
  return { labels: new Map([[key, value]]), includeUnhealthy: false };
}

Deno.test("a watch sends the state in order of change, then every event", async () => {
  const node = new Node();
  for (const id of ["b", "a", "c"]) node.register(id);
  node.register("b");
  const watcher = node.watch();
  await settled();
  assert.deepEqual(watcher.seen, ["2 added a", "3 added c", "4 added b"]);
  node.register("d");
  node.applyNoop();
  node.deregister("a");
  node.register("d");
  await settled();
  assert.deepEqual(watcher.seen.slice(3), ["5 added d", "7 removed a", "8 modified d"]);
});

Deno.test("a hub created from a state sends it in order of change", async () => {
  const node = new Node();
  for (const id of ["b", "a", "c", "a"]) node.replica.register(id);
  const { state } = node.replica;
  const hub = new WatchHub(node.time, history(10, 4), 4, state.services.toArray());
  const watcher = new Watcher();
  hub.watchFromState({ filter: ALL_SERVICES, sendBookmarks: false, listener: watcher });
  await settled();
  assert.deepEqual(watcher.seen, ["1 added b", "3 added c", "4 added a"]);
});

Deno.test("no item arrives before the watch call returns", async () => {
  const node = new Node();
  node.register("a");
  const watcher = node.watch();
  assert.deepEqual(watcher.seen, []);
  node.register("b");
  await settled();
  assert.deepEqual(watcher.seen, ["1 added a", "2 added b"]);
});

Deno.test("a watch resumes from every revision without gaps or duplicates", async () => {
  const node = new Node();
  for (let i = 0; i < 40; i++) {
    if (i % 5 === 4) node.applyNoop();
    else if (i % 7 === 6) node.deregister(`s${i % 3}`);
    else node.register(`s${i % 3}`);
  }
  const complete = node.watch(1);
  await settled();
  assert.ok(complete.items.length > 25);
  for (let revision = 1; revision <= node.revision; revision++) {
    const watcher = node.watch(revision);
    await settled();
    const expected = complete.items.filter((item) => item.revision > revision);
    assert.deepEqual(watcher.items, expected, `from ${revision}`);
  }
});

Deno.test("a start_revision that is too old is rejected with the oldest usable one", async () => {
  const node = new Node(3);
  for (let i = 1; i <= 5; i++) node.register(`s${i}`);
  assert.throws(() => node.watch(1), fails("out_of_range", /oldest usable start_revision is 2;/));
  const watcher = node.watch(2);
  await settled();
  assert.deepEqual(watcher.seen, ["3 added s3", "4 added s4", "5 added s5"]);
});

Deno.test("a start_revision in the future is rejected", async () => {
  const node = new Node();
  node.register("a");
  assert.throws(
    () => node.watch(2),
    fails("invalid_argument", /2 is after the current revision 1/),
  );
  const watcher = node.watch(1);
  node.register("b");
  await settled();
  assert.deepEqual(watcher.seen, ["2 added b"]);
});

Deno.test("a large state is sent in slices, followed by the events since then", async () => {
  const node = new Node();
  for (let i = 0; i < 3 * PER_TURN; i++) node.register(`s${i}`);
  const watcher = node.watch(0, { sendBookmarks: true });
  await settled();
  assert.equal(watcher.items.length, PER_TURN);
  node.register("s0");
  node.register("late");
  node.time.runNext();
  assert.equal(watcher.items.length, 2 * PER_TURN);
  node.deregister("late");
  await node.time.advance(100);
  assert.deepEqual(watcher.seen.slice(3 * PER_TURN), [
    "601 modified s0",
    "602 added late",
    "603 removed late",
    "603 bookmark",
  ]);
  const first = watcher.items.slice(0, 3 * PER_TURN);
  assert.ok(first.every((item, i) => item.revision === i + 1 && item.type === "event"));
  node.register("live");
  await settled();
  assert.equal(watcher.seen.at(-1), "604 added live");
});

for (const size of [0, 1, PER_TURN - 1, PER_TURN, PER_TURN + 1, 2 * PER_TURN]) {
  Deno.test(`a state or a history of ${size} changes is sent completely and once`, async () => {
    const node = new Node();
    node.register("before");
    for (let i = 0; i < size; i++) node.register(`s${i}`);
    node.deregister("before");
    const [fromState, resumed] = [node.watch(), node.watch(1)];
    await node.time.advance(100);
    assert.equal(fromState.items.length, size);
    assert.equal(resumed.items.length, size + 1);
    node.register("live");
    await settled();
    assert.equal(fromState.items.length, size + 1);
    assert.equal(resumed.items.length, size + 2);
  });
}

Deno.test("a watch ends if the history no longer reaches back to its initial state", async () => {
  const node = new Node(100);
  for (let i = 0; i < 2 * PER_TURN; i++) node.register(`s${i}`);
  const watcher = node.watch();
  await settled();
  for (let i = 0; i < 401; i++) node.register("busy");
  await node.time.advance(100);
  assert.ok(fails("out_of_range", /list again/)(watcher.error));
  assert.equal(watcher.items.length, PER_TURN, "the rest of the state is not sent");
  assert.equal(node.hub.size, 0);
});

Deno.test("during an initial state the history is extended fourfold, and shrinks afterwards", async () => {
  const node = new Node(100);
  for (let i = 0; i < 2 * PER_TURN; i++) node.register(`s${i}`);
  const [first, second] = [node.watch(), node.watch()];
  await settled();
  const since = node.revision;
  for (let i = 0; i < 400; i++) node.register("busy");
  assert.equal(
    node.hub.recentEvents().events.length,
    100,
    "snapshots contain no more events than usual",
  );
  await node.time.advance(100);
  for (const { items, error } of [first, second]) {
    assert.equal(error, undefined);
    assert.equal(items.length, 2 * PER_TURN + 400);
  }
  node.register("busy");
  assert.throws(() => node.watch(since), fails("out_of_range"));
  assert.throws(() => node.watch(node.revision - 101), fails("out_of_range"));
  node.watch(node.revision - 100);
});

/** A watcher whose client takes only the items that `read` allows. */
class SlowReader extends Watcher {
  isTooFarBehind = false;
  readonly flow = {
    buffer: this,
    maxUnreadBytes: Infinity,
    onTooFarBehind: () => void (this.isTooFarBehind = true),
  };
  #allowedCount = 0;
  #onRoom = () => {};

  get isFull(): boolean {
    return this.items.length >= this.#allowedCount;
  }

  onRoom(listener: () => void): void {
    this.#onRoom = listener;
  }

  read(count: number): void {
    this.#allowedCount = this.items.length + count;
    this.#onRoom();
  }
}

function watchSlowly(node: Node): SlowReader {
  const reader = new SlowReader();
  const options = { filter: ALL_SERVICES, sendBookmarks: false, listener: reader };
  reader.cancel = node.hub.watchFromState(options);
  return reader;
}

function setupSlowReader(historyEvents?: number) {
  const node = new Node(historyEvents);
  for (let i = 0; i < 2 * PER_TURN; i++) node.register(`s${i}`);
  return { node, reader: watchSlowly(node) };
}

Deno.test("the initial state and events wait until the client reads, without delaying other watchers", async () => {
  const { node, reader } = setupSlowReader();
  const other = node.watch();
  await node.time.advance(1_000);
  assert.equal(reader.items.length, 0);
  assert.equal(node.time.next, undefined, "a paused watcher has no timer");
  assert.equal(other.items.length, 2 * PER_TURN);
  for (const id of ["s0", "s1", "s2"]) node.register(id);
  await settled();
  assert.equal(other.items.length, 2 * PER_TURN + 3, "immediately");

  for (const count of [7, 2 * PER_TURN - 7, 1, 2]) {
    const expected = other.seen.slice(0, reader.items.length + count);
    reader.read(count);
    await node.time.advance(100);
    assert.deepEqual(reader.seen, expected);
  }
  node.register("live");
  await settled();
  assert.deepEqual(reader.seen, other.seen.slice(0, -1));
  reader.read(1);
  await settled();
  assert.deepEqual(reader.seen, other.seen);
});

Deno.test("a watch of a slow client ends if the history no longer reaches back to its initial state", async () => {
  const { node, reader } = setupSlowReader(100);
  for (let i = 0; i < 401; i++) node.register("busy");
  await node.time.advance(100);
  assert.deepEqual([reader.isTooFarBehind, reader.items.length, node.hub.size], [true, 0, 0]);
});

Deno.test("the history grows to four times its limit for a paused watch", async () => {
  const node = new Node(100);
  const returning = watchSlowly(node);
  const stopped = watchSlowly(node);
  for (const reader of [returning, stopped]) reader.read(1);
  for (let i = 0; i < 401; i++) {
    await settled();
    node.register("busy");
  }
  returning.read(Infinity);
  await settled();
  assert.deepEqual([returning.items.length, stopped.isTooFarBehind], [401, false]);
  node.register("busy");
  assert.deepEqual([returning.isTooFarBehind, stopped.isTooFarBehind], [false, true]);
});

Deno.test("only the changes since a client last read count as unread", async () => {
  const node = new Node();
  const slow = watchSlowly(node);
  const stopped = watchSlowly(node);
  for (const { flow } of [slow, stopped]) flow.maxUnreadBytes = 20_000;
  for (let i = 0; i < 1_000; i++) {
    if (i % 5 === 0) slow.read(1);
    await settled();
    node.register("busy");
  }
  assert.deepEqual([slow.isTooFarBehind, stopped.isTooFarBehind], [false, true]);
});

Deno.test("cancelling the watch of a slow client removes its claim on the history", async () => {
  const { node, reader } = setupSlowReader(100);
  await node.time.advance(10);
  reader.cancel();
  assert.equal(node.time.next, undefined);
  for (let i = 0; i < 101; i++) node.register("busy");
  assert.throws(() => node.watch(2 * PER_TURN), fails("out_of_range"));
});

Deno.test("watchers with large initial states take turns, and do not delay small ones", async () => {
  const node = new Node();
  for (let i = 0; i < 3 * PER_TURN; i++) node.register(`s${i}`);
  const large = [node.watch(), node.watch(), node.watch()];
  const small = node.watch(3 * PER_TURN - 1);
  const counts = () => large.map(({ items }) => Math.round(items.length / PER_TURN));
  await settled();
  assert.deepEqual(counts(), [1, 0, 0]);
  for (const expected of [[1, 1, 0], [1, 1, 1], [2, 1, 1]]) {
    node.time.runNext();
    assert.deepEqual(counts(), expected);
  }
  assert.deepEqual(small.seen, [`${3 * PER_TURN} added s${3 * PER_TURN - 1}`]);
  large[1]!.cancel();
  await node.time.advance(100);
  assert.deepEqual(counts(), [3, 1, 3]);
  node.register("live");
  await settled();
  assert.deepEqual([...large, small].map(({ items }) => items.length), [601, PER_TURN, 601, 2]);
});

Deno.test("services that do not match cost little of a turn", async () => {
  const node = new Node();
  for (let i = 0; i < 10 * PER_TURN; i++) {
    node.register(`s${i}`, { zone: i % 20 === 0 ? "x" : "y" });
  }
  const watcher = node.watch(0, { filter: byLabel("zone", "x"), sendBookmarks: true });
  await settled();
  assert.equal(watcher.seen.length, PER_TURN / 2 + 1);
  assert.equal(watcher.seen.at(-1), `${10 * PER_TURN} bookmark`);
});

Deno.test("a watcher that is catching up does not delay live watchers", async () => {
  const node = new Node();
  const live = node.watch();
  await settled();
  for (let i = 0; i < 4 * PER_TURN; i++) node.register(`s${i}`);
  await settled();
  const slow = node.watch(0);
  await settled();
  node.register("new");
  for (let turn = 0; turn < 2; turn++) node.time.runNext();
  assert.equal(live.seen.at(-1), "801 added new");
  assert.ok(slow.items.length <= 3 * PER_TURN, `${slow.items.length}`);
  await node.time.advance(100);
  assert.equal(slow.seen.at(-1), "801 added new");
});

Deno.test("a service that starts to match the filter is added, and one that stops is removed", async () => {
  const node = new Node();
  node.register("a", { zone: "x" });
  node.register("b", { zone: "y" });
  const watcher = node.watch(0, { filter: byLabel("zone", "x") });
  const resumed = node.watch(1, { filter: byLabel("zone", "x") });
  await settled();
  node.register("b", { zone: "x" });
  node.register("a", { zone: "y" });
  node.register("c", { zone: "y" });
  node.deregister("b");
  await settled();
  const changes = ["3 added b", "4 removed a", "6 removed b"];
  assert.deepEqual(watcher.seen, ["1 added a", ...changes]);
  assert.deepEqual(resumed.seen, changes);
});

Deno.test("unhealthy services are visible to watchers", async () => {
  const node = new Node();
  node.register("a");
  const report = { type: "report_health", serviceId: "a", registrationId: "reg-1" } as const;
  node.apply({ ...report, health: health("unhealthy") });
  const watcher = node.watch(0, { filter: { labels: new Map(), includeUnhealthy: false } });
  await settled();
  node.apply({ ...report, health: health("healthy") });
  await settled();
  assert.deepEqual(watcher.seen, ["2 added a", "3 health_changed a"]);
});

Deno.test("a bookmark follows the initial state, then one every ten seconds", async () => {
  const node = new Node();
  node.register("a");
  const watcher = node.watch(0, { sendBookmarks: true });
  await settled();
  assert.deepEqual(watcher.seen, ["1 added a", "1 bookmark"]);
  node.applyNoop();
  node.applyNoop();
  await node.time.advance(10_000);
  assert.deepEqual(watcher.seen.slice(2), ["3 bookmark"], "including entries without an event");
  await node.time.advance(30_000);
  assert.equal(watcher.items.length, 6);
  watcher.cancel();
  assert.equal(node.time.next, undefined, "no timer is left");
});

Deno.test("a resumed watch gets a bookmark once it is up to date", async () => {
  const node = new Node();
  node.register("a");
  node.register("b");
  const watcher = node.watch(1, { sendBookmarks: true });
  await settled();
  assert.deepEqual(watcher.seen, ["2 added b", "2 bookmark"]);
  watcher.cancel();
});

Deno.test("a watch can resume from every bookmark and event without loss", async () => {
  const rng = seededRng(2);
  const node = new Node();
  const watcher = node.watch(0, { sendBookmarks: true });
  for (let i = 0; i < 300; i++) {
    const id = `s${integerBetween(rng, 0, 5)}`;
    if (rng.next() < 0.3) node.deregister(id);
    else node.register(id);
    if (rng.next() < 0.1) await node.time.advance(10_000);
  }
  await settled();
  const events = watcher.items.filter(({ type }) => type === "event");
  for (const [i, { revision }] of watcher.items.entries()) {
    if (i % 10 !== 0) continue;
    const resumed = node.watch(Math.max(1, revision));
    await node.time.advance(1);
    const expected = events.filter((item) => item.revision > Math.max(1, revision));
    assert.deepEqual(resumed.items, expected);
    resumed.cancel();
  }
  watcher.cancel();
});

Deno.test("watches continue after a snapshot if its history reaches back far enough", async () => {
  const [node, other] = [new Node(4), new Node(4)];
  const both = (id: string) => {
    node.register(id);
    other.register(id);
  };
  for (let i = 0; i < 2 * PER_TURN; i++) both(`s${i}`);
  const watchers = [node.watch(0, { sendBookmarks: true }), node.watch(2 * PER_TURN - 2)];
  await node.time.advance(10);
  const slow = node.watch();
  for (const id of ["a", "b", "c"]) other.register(id);
  const { services } = other.replica.state;
  node.hub.replaceState(other.revision, services.toArray(), other.hub.recentEvents());
  await node.time.advance(10);
  other.register("d");
  node.hub.advance(other.revision, other.hub.recentEvents().events.at(-1));
  await node.time.advance(10);
  const news = ["401 added a", "402 added b", "403 added c", "404 added d"];
  for (const watcher of [...watchers, slow]) {
    assert.equal(watcher.error, undefined);
    assert.deepEqual(watcher.seen.filter((item) => !/bookmark/.test(item)).slice(-4), news);
  }
  assert.equal(slow.items.length, 2 * PER_TURN + 4);
  const late = node.watch(400);
  await settled();
  assert.deepEqual(late.seen, news);
  for (const watcher of [...watchers, slow, late]) watcher.cancel();
  assert.equal(node.time.next, undefined, "no timer is left");
});

Deno.test("replacing the state reads only the revision of each service", () => {
  const readProperties: string[] = [];
  const node = new Node();
  for (const id of ["a", "b", "c", "a"]) node.register(id);
  const services = node.replica.state.services.toArray().map((service) =>
    new Proxy(service, {
      get(target, name, receiver) {
        readProperties.push(String(name));
        return Reflect.get(target, name, receiver);
      },
    })
  );
  new Node().hub.replaceState(4, services, { afterRevision: 4, events: [] });
  assert.deepEqual(readProperties, services.map(() => "modifiedRevision"));
});

Deno.test("all watches end after a snapshot without history", async () => {
  const node = new Node();
  for (let i = 0; i < 2 * PER_TURN; i++) node.register(`s${i}`);
  const [slow, live] = [node.watch(), node.watch(2 * PER_TURN - 1)];
  await settled();
  node.replica.register("a");
  const restored = node.replica.state.services.get("a")!;
  node.hub.replaceState(5_000, [restored], { afterRevision: 5_000, events: [] });
  for (const watcher of [slow, live]) {
    assert.ok(fails("out_of_range", /oldest usable start_revision is 5000/)(watcher.error));
  }
  assert.equal(node.hub.size, 0);
  await node.time.advance(100);
  assert.throws(() => node.watch(4_999), fails("out_of_range"));
  const fresh = node.watch();
  await settled();
  assert.deepEqual(fresh.seen, ["401 added a"]);
});

Deno.test("a watch cancelled at any item sends nothing more and leaves no timer", async () => {
  for (const cancelAfter of [1, 2, 3]) {
    for (const startRevision of [0, 1]) {
      const node = new Node();
      for (const id of ["a", "b", "c"]) node.register(id);
      const watcher = node.watch(startRevision, { cancelAfter, sendBookmarks: true });
      await settled();
      node.register("d");
      await node.time.advance(30_000);
      assert.equal(watcher.items.length, cancelAfter);
      assert.equal(watcher.error, undefined);
      assert.equal(node.hub.size, 0);
      assert.equal(node.time.next, undefined, "no timer is left");
    }
  }
});

Deno.test("a watch cancelled before its first item sends nothing", async () => {
  const node = new Node();
  node.register("a");
  const watcher = node.watch(0, { sendBookmarks: true });
  watcher.cancel();
  await settled();
  assert.deepEqual(watcher.items, []);
  assert.equal(node.time.next, undefined);
});

Deno.test("a watch can be cancelled during an event that others also get", async () => {
  const node = new Node();
  const one = node.watch(0, { cancelAfter: 1 });
  const two = node.watch();
  await settled();
  node.register("a");
  node.register("b");
  await settled();
  assert.deepEqual([one.items.length, two.items.length], [1, 2]);
});

Deno.test("services are sorted by change, even with very large or equal revisions", () => {
  const rng = seededRng(11);
  const replica = new Replica();
  replica.apply({ type: "register", service: spec("s") });
  const one = replica.state.services.get("s")!;
  for (const largest of [3, 1_000, Number.MAX_SAFE_INTEGER]) {
    const services = Array.from({ length: 500 }, (_, i) => ({
      ...one,
      serviceId: `s${String(i).padStart(3, "0")}`,
      modifiedRevision: integerBetween(rng, Math.floor(largest / 2), largest),
    }));
    const revisions = (some: readonly typeof one[]) =>
      some.map(({ modifiedRevision, serviceId }) => `${modifiedRevision} ${serviceId}`);
    const expected = services.toSorted((a, b) =>
      a.modifiedRevision - b.modifiedRevision || (a.serviceId < b.serviceId ? -1 : 1)
    );
    assert.deepEqual(revisions(sortByChange(services)), revisions(expected));
  }
  assert.deepEqual(sortByChange([]), []);
});
