/** Where a line of `--rejects` continues. The pipeline that it failed in may not be stored any more. */
import { findPlacement, type ReplayPlace, type StageIdentity } from "../../model/pipeline/mod.ts";

type Identities = ReadonlyMap<string, StageIdentity>;

/** Earlier releases and `dead export` write only the id. */
export type RejectPlace = {
  readonly stageId: string;
  readonly place: ReplayPlace | undefined;
  /** For a dead letter of a sink, the keys of all sinks at that time. */
  readonly sinks: readonly string[] | undefined;
};

export type RejectEntry =
  | { readonly kind: "found"; readonly stageId: string; readonly warning: string | undefined }
  | { readonly kind: "refused"; readonly problem: string };

export function sinkKeysFor(identities: Identities, stageId: string): string[] | undefined {
  if (identities.get(stageId)?.stage.stageType !== "sink") return undefined;
  return sinksOf(identities).map(({ key }) => key);
}

export function findEntry(identities: Identities, letter: RejectPlace): RejectEntry {
  const { place, stageId: name } = letter;
  const sinks = findEditedSinks(identities, letter);
  const isSameId = sinks?.some(({ stage }) => stage.id === name) &&
    sinksOf(identities).length === letter.sinks?.length;
  if (sinks !== undefined && sinks.length > 1 && !isSameId) {
    return { kind: "refused", problem: `several sinks are new, and any can be the former ${name}` };
  }
  const stageId = sinks === undefined || isSameId ? name : sinks[0]?.stage.id ?? "";
  const placement = findPlacement(identities, stageId, place);
  switch (placement.kind) {
    case "removed":
      return { kind: "refused", problem: `stage ${name} was removed` };
    case "mixed":
      return {
        kind: "refused",
        problem:
          `the steps before stage ${name} and those from there on were both edited, so the ` +
          "record could skip a step or pass one twice",
      };
    case "earlier":
      return {
        kind: "found",
        stageId,
        warning:
          `the steps before stage ${name} were edited after its dead letters had passed them`,
      };
    case "current": {
      const isGuess = place === undefined ? identities.size > 2 : (sinks?.length ?? 0) > 1;
      const warning = `dead letters of stage ${name} continue at the stage that has this id now`;
      return { kind: "found", stageId, warning: isGuess ? warning : undefined };
    }
    default: {
      const rest: never = placement;
      return rest;
    }
  }
}

/** The sinks that the letter's sink can have become; undefined if that is unchanged or no sink. */
function findEditedSinks(
  identities: Identities,
  { place, sinks: before }: RejectPlace,
): StageIdentity[] | undefined {
  if (place === undefined || before === undefined) return undefined;
  const sinks = sinksOf(identities);
  if (sinks.some(({ key }) => place.startsWith(`${key}.`))) return undefined;
  return sinks.filter(({ key }) => !before.includes(key));
}

function sinksOf(identities: Identities): StageIdentity[] {
  return [...identities.values()].filter(({ stage }) => stage.stageType === "sink");
}
