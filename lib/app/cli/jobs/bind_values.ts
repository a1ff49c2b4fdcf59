import type { Period } from "../../../model/job/mod.ts";
import type { CompiledPipeline } from "../../../model/manifest/mod.ts";
import { bindJobValues } from "../../../engine/catalog/mod.ts";
import type { Io } from "../io.ts";

/** Fills in the variables of the command, and a period. Throws ConveyorError. */
export function bindValues(
  pipeline: CompiledPipeline,
  { env }: Io,
  period: Period | undefined = undefined,
  timeZone: string = "UTC",
): CompiledPipeline {
  const spec = bindJobValues(pipeline.spec, { env: (name) => env[name], period, timeZone });
  return { ...pipeline, spec };
}
