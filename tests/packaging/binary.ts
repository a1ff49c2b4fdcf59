import { BINARY } from "../../scripts/program.ts";

export function binaryUnderTest(): string {
  if (BINARY === undefined) throw new Error("NODE_BINARY is not set; run `deno task test:binary`");
  return BINARY;
}
