import assert from "node:assert/strict";
import { settled, VirtualTime } from "../../../tests/support/virtual_time.ts";
import { formatIp } from "../../base/config/mod.ts";
import { DNS_LIMITS } from "../../base/mod.ts";
import type { Service } from "../../cluster/state/mod.ts";
import { HostNames } from "./host_names.ts";

const instance = (serviceId: string) =>
  ({ serviceId, sidecarId: "", endpoint: { host: "Web." } }) as Service;

Deno.test("a host name follows its resolver, outlasts an outage, and goes with its last instance", async () => {
  const time = new VirtualTime();
  let result: string[] | string = ["10.0.0.1", "127.0.1.1"];
  const lookUp = () =>
    typeof result === "string" ? Promise.reject({ code: result }) : Promise.resolve(result);
  const hosts = new HostNames({ lookUp, keepsLoopback: false, clock: time, timers: time });
  for (const id of ["a", "a", "b"]) hosts.add(instance(id));
  await hosts.refresh(["web"]);
  const seen = [hosts.get("web")?.map(formatIp)];
  for (result of [["10.0.0.2"], "EAI_AGAIN", "ENOTFOUND"]) {
    await time.advance(DNS_LIMITS.hostRefreshMs);
    assert.equal(hosts.refresh(["web"]), undefined);
    await settled();
    seen.push(hosts.get("web")?.map(formatIp));
  }
  assert.deepEqual(seen, [["10.0.0.1"], ["10.0.0.2"], ["10.0.0.2"], []]);
  hosts.remove(instance("a"));
  assert.ok(hosts.has("web"));
  hosts.remove(instance("b"));
  assert.ok(!hosts.has("web"));
});

Deno.test("a resolver that hangs delays queries only once", async () => {
  const time = new VirtualTime();
  const lookUp = () => new Promise<string[]>(() => {});
  const hosts = new HostNames({ lookUp, keepsLoopback: false, clock: time, timers: time });
  hosts.add(instance("a"));
  assert.ok(hosts.refresh(["web"]));
  await time.advance(DNS_LIMITS.hostWaitMs);
  assert.equal(hosts.refresh(["web"]), undefined);
});
