import assert from "node:assert/strict";
import { VirtualTime } from "../../../tests/support/virtual_time.ts";
import { type NoRoute, type PostRoute, PostRoutes } from "./post_routes.ts";

const outcomeOf = (it: PostRoute | NoRoute) => "reason" in it ? it.status : it.sourceId;
const accept = () => Promise.resolve({ status: 200, body: "" });

async function find(routes: PostRoutes, path: string) {
  const time = new VirtualTime();
  const found = routes.waitFor(path, time);
  await time.advance(2_000);
  return outcomeOf(await found);
}

Deno.test("a request waits for a source that is starting, but not for long", async () => {
  const [time, routes] = [new VirtualTime(), new PostRoutes(() => Promise.resolve())];
  const waiting = ["/push/new", "/push/none"].map((path) => routes.waitFor(path, time));
  time.after(
    400,
    () => routes.add("/push/new", () => Promise.resolve({ status: 200, body: "" }), "new"),
  );
  await time.advance(1_000);
  assert.deepEqual((await Promise.all(waiting)).map(outcomeOf), ["new", 404]);
});

Deno.test("a request gets the route of the latest change, which this node applies late", async () => {
  const time = new VirtualTime();
  const handler = () => Promise.resolve({ status: 200, body: "" });
  const applied = Promise.withResolvers<void>();
  const routes = new PostRoutes(() => applied.promise);
  const remove = routes.add("/push/orders", handler, "old");
  const waiting = routes.waitFor("/push/orders", time);
  time.after(100, () => {
    remove();
    applied.resolve();
  });
  time.after(300, () => routes.add("/push/orders", handler, "new"));
  await time.advance(1_000);
  assert.equal(outcomeOf(await waiting), "new");
});

Deno.test("only a node that knows all pipelines and their paths answers 404", async () => {
  assert.equal(await find(new PostRoutes(() => Promise.reject(new Error())), "/push/a"), 503);
  const routes = new PostRoutes(() => Promise.resolve(), () => ["/push/a", undefined]);
  assert.equal(await find(routes, "/push/b"), 503);
  routes.add("/push/secret", accept);
  assert.equal(await find(routes, "/push/b"), 404);
  assert.equal(await find(routes, "/push/a"), 503);
});

Deno.test("a stop refuses new requests, and waits for running ones up to its grace", async () => {
  for (const [requestMs, stopMs] of [[300, 300], [9_000, 5_000]] as const) {
    const time = new VirtualTime();
    const routes = new PostRoutes(() => Promise.resolve());
    routes.add("/push/a", accept, "a");
    routes.track(new Promise<void>((resolve) => time.after(requestMs, resolve)));
    let hasStopped = false;
    routes.stop(5_000, time).then(() => hasStopped = true);
    assert.deepEqual([await find(routes, "/push/a"), await find(routes, "/push/b")], [503, 503]);
    await time.advance(stopMs - 1);
    assert.ok(!hasStopped);
    await time.advance(2);
    assert.ok(hasStopped);
  }
});

Deno.test("waiting requests share one read, which starts after their arrival", async () => {
  const time = new VirtualTime();
  const reads: (() => void)[] = [];
  const routes = new PostRoutes(() => new Promise((resolve) => reads.push(resolve)));
  const remove = routes.add("/push/a", accept, "old");
  const waiting = [1, 2, 3].map(() => routes.waitFor("/push/a", time));
  reads[0]?.();
  await time.advance(1);
  assert.equal(reads.length, 2);
  remove();
  routes.add("/push/a", accept, "new");
  reads[1]?.();
  assert.deepEqual((await Promise.all(waiting)).map(outcomeOf), ["old", "new", "new"]);
});
