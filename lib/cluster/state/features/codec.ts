import { byType, type CommandCodecs, converted, integer, invalid } from "../encoding/codec.ts";
import type { RaiseFeatureVersion } from "./commands.ts";
import { describeNewerFeatures, FEATURE_VERSION } from "./feature_version.ts";

/** This program could not read what follows a higher one. */
const version = converted(
  integer,
  (it: number) => it,
  (it) => it > FEATURE_VERSION ? invalid(describeNewerFeatures(it)) : it,
);

export const FEATURE_COMMANDS: CommandCodecs<RaiseFeatureVersion> = byType<RaiseFeatureVersion>({
  raise_feature_version: { version },
});
