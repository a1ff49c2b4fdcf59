import assert from "node:assert/strict";
import { AllowedFiles } from "./allowed_files.ts";

Deno.test("steps cannot use the credentials of the node, or the key of the CA beside them", async () => {
  const credentials = ["certs/node.key", "admin.token"];
  const files = new AllowedFiles({ folders: ["."], dataDir: "data", credentials });
  for (const path of [...credentials, "certs/ca.key"]) {
    await assert.rejects(files.resolve(path), /has credentials of the node/, path);
  }
  for (const path of ["certs/orders.jsonl", "api.key"]) await files.resolve(path);
});
