import assert from "node:assert/strict";
import { VirtualTime } from "../../../tests/support/virtual_time.ts";
import { PostRoutes } from "./post_routes.ts";

Deno.test("a request waits for a source that is starting, but not for long", async () => {
  const [time, routes] = [new VirtualTime(), new PostRoutes()];
  const waiting = ["/push/new", "/push/none"].map((path) => routes.waitFor(path, time));
  time.after(
    400,
    () => routes.add("/push/new", () => Promise.resolve({ status: 200, body: "" }), "new"),
  );
  await time.advance(1_000);
  assert.deepEqual((await Promise.all(waiting)).map((it) => it?.sourceId), ["new", undefined]);
});
