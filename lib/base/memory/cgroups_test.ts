import assert from "node:assert/strict";
import { findLimitFiles } from "./cgroups.ts";

const find = (groups: string, mounts = "") =>
  findLimitFiles(groups, mounts).map(({ path }) => path.replace("/sys/fs/cgroup/", ""));

Deno.test("a container with version 1 has its limit at the root of the mount", () => {
  const mounts = "9 8 0:30 /docker/ab /sys/fs/cgroup/memory ro - cgroup cgroup rw,memory\n";
  assert.deepEqual(find("4:memory:/docker/ab\n0::/x\n", mounts), ["memory/memory.limit_in_bytes"]);
});

Deno.test("the limit of a slice counts for its services", () => {
  assert.deepEqual(find("0::/etl.slice/a.service\n").filter((it) => it.endsWith("max")), [
    "memory.max",
    "etl.slice/memory.max",
    "etl.slice/a.service/memory.max",
  ]);
  assert.deepEqual(find("0::/\n"), ["memory.max", "memory.high"]);
  assert.deepEqual(find("1:cpu:/\n"), []);
});
