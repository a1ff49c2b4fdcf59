import assert from "node:assert/strict";
import { OPTIONS } from "./options.ts";

Deno.test("no option weakens the acks, names a file, or makes a path of a key", () => {
  const url = "mongodb://a:1,b:2/shop?replicaSet=set&w=majority";
  const isValid = (options: object): boolean =>
    OPTIONS.safeParse({ url, collection: "c", ...options }).success;
  assert(isValid({ key: ["id"], deletes: true }));
  for (const parameter of ["w=0", "journal=false", "tlsCAFile=a", "authMechanism=MONGODB-AWS"]) {
    assert(!isValid({ url: `${url}&${parameter}` }), parameter);
  }
  for (const key of [["a.b"], ["$where"], []]) assert(!isValid({ key, deletes: true }), `${key}`);
  assert(!isValid({ url: "mongodb://a" }));
  assert(!isValid({ collection: "system.${record.type}" }));
});
