import assert from "node:assert/strict";
import { Replica } from "../fixtures_test.ts";
import { listServiceNames } from "./service_names.ts";

Deno.test("services are listed by name in pages, with their instances", () => {
  const replica = new Replica();
  for (const [id, name] of [["1", "b"], ["2", "a"], ["3", "b"], ["4", "ab"], ["5", "C"]] as const) {
    replica.register(id, { name });
  }
  const expired = replica.register("6", { name: "b" });
  replica.apply({ type: "expire_lease", serviceId: "6", registrationId: expired });
  const list = (search: string, after: string, limit = 2) => {
    const { names, next } = listServiceNames(replica.state, { search, after, limit });
    return [names.map(({ name, instances, healthy }) => `${name} ${healthy}/${instances}`), next];
  };
  assert.deepEqual(list("", ""), [["C 1/1", "a 1/1"], "a"]);
  assert.deepEqual(list("", "a"), [["ab 1/1", "b 2/3"], ""]);
  assert.deepEqual(list("B", ""), [["ab 1/1", "b 2/3"], ""]);
  assert.deepEqual(list("B", "", 1), [["ab 1/1"], "ab"]);
  assert.deepEqual(list("c", ""), [["C 1/1"], ""]);
  assert.deepEqual(list("x", ""), [[], ""]);
});
