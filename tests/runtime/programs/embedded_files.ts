import fs from "node:fs";
import { finish, isPatched } from "./program.ts";

if (isPatched) await import("../../packaging/patch_embedded_files.ts");
try {
  fs.accessSync(new URL(import.meta.url), fs.constants.R_OK);
  finish("readable");
} catch (error) {
  finish(`${error}`);
}
