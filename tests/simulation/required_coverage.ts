import type { Coverage } from "./coverage.ts";
import type { RunSettings } from "./settings.ts";

export const MIN_FAULTS = 2;

type Required = [name: string, minimum: number];

/** Events that clients cause, also after the faults. */
function requiredOfClients({ steps }: RunSettings): Required[] {
  const share = (perThousand: number) => Math.floor((steps / 1_000) * perThousand);
  return [
    ["writes acknowledged", share(2)],
    ["linearizable reads", share(1)],
    ["checkpoints saved", 2],
    ["snapshots published", 1],
    ["watch events", share(1)],
    ["heartbeats acknowledged", 1],
  ];
}

function requiredCoverage(settings: RunSettings, coverage: Coverage): Required[] {
  const mayBeAlone = settings.nodes === 1 || settings.isRestored ||
    coverage.of("nodes removed") > 0;
  // The recovery check cuts links only if the cluster can do without a node.
  const mayLoseNothing = settings.nodes === 2 && settings.network.loss === 0;
  return [
    ...requiredOfClients(settings),
    ["faults", MIN_FAULTS],
    ["elections won", 2],
    ["lost messages", mayBeAlone || mayLoseNothing ? 0 : 1],
  ];
}

export function hasClientCoverage(settings: RunSettings, coverage: Coverage): boolean {
  return requiredOfClients(settings).every(([name, minimum]) => coverage.of(name) >= minimum);
}

/** Events that happened too rarely; empty if the run is conclusive. */
export function missingCoverage(settings: RunSettings, coverage: Coverage): string[] {
  return requiredCoverage(settings, coverage)
    .filter(([name, minimum]) => coverage.of(name) < minimum)
    .map(([name, minimum]) => `${coverage.of(name)} ${name}, at least ${minimum} required`);
}
