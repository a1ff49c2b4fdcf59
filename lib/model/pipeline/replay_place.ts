/**
 * Where a dead letter continues in a pipeline that may have been edited. It has passed the transforms
 * before its stage, so it must either fit the new version, or find the rest of the old one.
 */
import { isExactlyOnce } from "./spec.ts";
import type { StageIdentity } from "./stage_identity.ts";

/** `key`, `before` and `after` of the stage in which a record failed, and a mark if it has `exactlyOnce`. */
export type ReplayPlace = string;

export type Placement =
  /** It enters at the first stage of `path`, and follows only the path until its own stage, the last. */
  | { readonly kind: "current"; readonly path: readonly string[] }
  /** The transforms before its stage have changed, but it is finished as by the version that it began with. */
  | { readonly kind: "earlier"; readonly path: readonly [string] }
  | { readonly kind: "removed" | "mixed" };

/** `isCurrent`: whether the record has passed the transforms that this version has before the stage. */
export function placeOf(
  { key, before, after, stage }: StageIdentity,
  isCurrent = true,
): ReplayPlace {
  return `${key}.${isCurrent ? before : ""}.${after}${isExactlyOnce(stage) ? ".once" : ""}`;
}

/** Without a place, the id is all that is known. */
export function findPlacement(
  identities: ReadonlyMap<string, StageIdentity>,
  stageId: string,
  place: ReplayPlace | undefined,
): Placement {
  const [key, before, after, once] = place?.split(".") ?? [];
  const own = findStage(identities, stageId, place);
  if (own === undefined) return { kind: "removed" };
  const { id, stageType } = own.stage;
  if (place === undefined || stageType === "source") return { kind: "current", path: [id] };
  // It may have got the id of a removed sink, and have the record already.
  if (key !== own.key && once === undefined && isExactlyOnce(own.stage)) return { kind: "mixed" };
  const path: string[] = [];
  for (let at: StageIdentity | undefined = own; at && at.stage.stageType !== "source";) {
    path.unshift(at.stage.id);
    if (at.before === before) return { kind: "current", path };
    at = at.previous.length === 1 ? at.previous[0] : undefined;
  }
  return own.after === after ? { kind: "earlier", path: [id] } : { kind: "mixed" };
}

/** The place from which a record continues at its stage, whatever it has passed. */
export function forcedPlace(
  identities: ReadonlyMap<string, StageIdentity>,
  stageId: string,
  place: ReplayPlace | undefined,
): ReplayPlace | undefined {
  const own = findStage(identities, stageId, place);
  return own && placeOf(own, false);
}

/** A stage that was edited itself is found by its id. */
function findStage(
  identities: ReadonlyMap<string, StageIdentity>,
  stageId: string,
  place: ReplayPlace | undefined,
): StageIdentity | undefined {
  const same = place && identities.values().find(({ key }) => place.startsWith(`${key}.`));
  return same || identities.get(stageId);
}
