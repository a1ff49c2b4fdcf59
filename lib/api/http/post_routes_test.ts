import assert from "node:assert/strict";
import { VirtualTime } from "../../../tests/support/virtual_time.ts";
import { PostRoutes } from "./post_routes.ts";

Deno.test("a request waits for a source that is starting, but not for long", async () => {
  const [time, routes] = [new VirtualTime(), new PostRoutes(() => Promise.resolve())];
  const waiting = ["/push/new", "/push/none"].map((path) => routes.waitFor(path, time));
  time.after(
    400,
    () => routes.add("/push/new", () => Promise.resolve({ status: 200, body: "" }), "new"),
  );
  await time.advance(1_000);
  assert.deepEqual((await Promise.all(waiting)).map((it) => it?.sourceId), ["new", undefined]);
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
  assert.equal((await waiting)?.sourceId, "new");
});
