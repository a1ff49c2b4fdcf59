import { formatManifestSchema } from "../../../../api/operations/manifest_schema.ts";
import type { Invocation } from "../../command.ts";
import { EXIT } from "../../errors.ts";
import type { Io } from "../../io.ts";

export function run(_: Invocation, io: Io): number {
  io.out(formatManifestSchema());
  return EXIT.ok;
}
