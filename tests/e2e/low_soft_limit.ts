// The program with the soft limit of a Mac. `deno run` raises the limit by itself, unlike a compiled
// program, so a shell cannot lower it.

import { loadCLibrary } from "../../lib/base/descriptors/c_library.ts";
import { main } from "../../main.ts";

const RLIMIT_NOFILE = Deno.build.os === "darwin" ? 8 : 7;

const libc = loadCLibrary({
  getrlimit: { parameters: ["i32", "buffer"], result: "i32" },
  setrlimit: { parameters: ["i32", "buffer"], result: "i32" },
});
const limits = new BigUint64Array(2);
libc?.getrlimit(RLIMIT_NOFILE, limits);
limits[0] = 256n;
if (libc?.setrlimit(RLIMIT_NOFILE, limits) !== 0) throw new Error("cannot lower the soft limit");
Deno.exit(await main());
