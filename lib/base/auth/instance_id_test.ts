import assert from "node:assert/strict";
import { mayUseInstance } from "./instance_id.ts";

const FILES = { only: ["files"] };

Deno.test("a name allows the ids that register and generated services make from it", () => {
  for (const suffix of ["cef706b5", "127.0.0.1:8000", "[fd00::7]:80", "web-1.example.test:80"]) {
    assert.ok(mayUseInstance(FILES, `files-${suffix}`, undefined), suffix);
    assert.ok(mayUseInstance(FILES, `files-${suffix}`, "files"), suffix);
    assert.ok(mayUseInstance({ only: ["*-prod"] }, `a-prod-${suffix}`, "a-prod"), suffix);
  }
});

Deno.test("a name does not allow the ids of a longer or shorter one", () => {
  for (const suffix of ["", "-cef706b5", "-127.0.0.1:8000", "-[fd00::7]:80"]) {
    assert.ok(!mayUseInstance(FILES, `files-admin${suffix}`, undefined), suffix);
  }
  assert.ok(!mayUseInstance(FILES, "files-admin-web:80", "files-admin"));
  assert.ok(!mayUseInstance({ only: ["files-admin"] }, "files-admin-web:80", "files"));
  assert.ok(!mayUseInstance(FILES, "files-cef706b5", "other"));
});
