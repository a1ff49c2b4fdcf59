import assert from "node:assert/strict";
import { matchesNames, mayCall, type Role } from "../../base/auth/mod.ts";
import { METHOD_PERMISSIONS, permissionOf } from "./permissions.ts";

const REGISTER = "conveyor_etl.registry.ServiceRegistry/Register";

function identity(role: Role, ...only: string[]) {
  return { name: "x", role, only };
}

Deno.test("admin may call every method, other roles those that list them", () => {
  for (const [service, methods] of Object.entries(METHOD_PERMISSIONS)) {
    for (const name of Object.keys(methods)) {
      assert.ok(mayCall(identity("admin"), permissionOf(`${service}/${name}`)), name);
    }
  }
  const register = permissionOf(REGISTER);
  assert.ok(mayCall(identity("worker"), register));
  assert.ok(!mayCall(identity("operator"), register));
  assert.throws(
    () => permissionOf("conveyor_etl.registry.ServiceRegistry/toString"),
    /no permission/,
  );
});

Deno.test("a limited token must match every name in a request", () => {
  const { names } = permissionOf(REGISTER);
  const register = (service_id: string, name: string) => names!({ identity: { service_id, name } });
  const worker = identity("worker", "mask*", "billing");
  assert.ok(matchesNames(worker, register("mask-1", "mask")));
  assert.ok(matchesNames(worker, register("mask-1", "billing")));
  assert.ok(!matchesNames(worker, register("mask-1", "orders")));
  assert.ok(!matchesNames(worker, register("orders-1", "mask")));
  assert.ok(!matchesNames(worker, names!({})), "a missing name is not covered");
  assert.ok(matchesNames(identity("worker"), register("any", "thing")));
});

Deno.test("a limited admin cannot create a token without the limit", () => {
  const admin = identity("admin", "team-*");
  assert.ok(mayCall(admin, permissionOf(REGISTER)));
  assert.ok(!mayCall(admin, permissionOf("conveyor_etl.access.AccessControl/CreateToken")));
});

Deno.test("an update may omit the id in its configuration, and a dry run is not audited", () => {
  const { names, isAudited } = permissionOf("conveyor_etl.router.RouterAdmin/UpdatePipeline");
  const request = { pipeline_id: "orders", config: { id: "" } };
  assert.ok(matchesNames(identity("operator", "orders"), names!(request)));
  assert.ok(isAudited!(request, identity("operator")));
  assert.ok(!isAudited!({ ...request, validate_only: true }, identity("operator")));
});
