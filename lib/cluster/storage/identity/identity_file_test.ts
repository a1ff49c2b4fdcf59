import assert from "node:assert/strict";
import { type Incarnation, nodeId } from "../../../base/mod.ts";
import { IdentityFile } from "./identity_file.ts";

Deno.test("terms are saved in the background, the newest one last", async () => {
  const dir = await Deno.makeTempDir({ prefix: "conveyor-identity-" });
  try {
    const path = `${dir}/identity.json`;
    const file = IdentityFile.create(path, nodeId(1), "i-1" as Incarnation);
    const saved = [1, 2, 3].map((term) => file.saveTerm(term));
    assert.equal(file.get().term, 3);
    await Promise.all(saved);
    assert.equal(IdentityFile.load(path)?.get().term, 3);
    await file.saveTerm(4);
    assert.equal(IdentityFile.load(path)?.get().term, 4);
  } finally {
    await Deno.remove(dir, { recursive: true });
  }
});
