import assert from "node:assert/strict";
import { dirname, join } from "../../base/paths/mod.ts";
import { locateDataDir } from "./locate_data_dir.ts";

const CASES = [
  { files: [], configured: "node", used: "node" },
  { files: ["orders.csv", "lock"], configured: "node", used: "node" },
  { files: ["identity.json", "raft.kv"], configured: "node", used: "." },
  { files: ["raft.kv"], configured: "node", used: "." },
  { files: ["restore.backup"], configured: "node", used: "." },
  { files: ["identity.json", "node/audit/audit.log"], configured: "node", used: "." },
  { files: ["identity.json", "node/identity.json"], configured: "node", used: "node" },
  { files: ["identity.json", "node/restore.backup"], configured: "node", used: "node" },
  { files: ["identity.json"], configured: "other", used: "other" },
] as const;

for (const { files, configured, used } of CASES) {
  Deno.test(`in a volume with [${files}], the data directory "${configured}" is "${used}"`, () => {
    const volume = Deno.makeTempDirSync();
    try {
      for (const file of files) {
        Deno.mkdirSync(dirname(join(volume, file)), { recursive: true });
        Deno.writeTextFileSync(join(volume, file), "");
      }
      assert.equal(locateDataDir(join(volume, configured)), join(volume, used));
    } finally {
      Deno.removeSync(volume, { recursive: true });
    }
  });
}
