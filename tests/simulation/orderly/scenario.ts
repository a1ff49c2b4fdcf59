import type { Feature, Scenario } from "../record_path/scenario.ts";

const ACCIDENTS: ReadonlySet<Feature> = new Set([
  "disk faults",
  "lost nodes",
  "bad disks",
  "small disks",
  "restores",
]);

/** The scenario without crashes, bad disks and lost messages. Its nodes are stopped instead. */
export function makeOrderly<S extends Scenario>(scenario: S): S {
  const { settings, features } = scenario;
  return {
    ...scenario,
    features: features.difference(ACCIDENTS),
    settings: {
      ...settings,
      isOrderly: true,
      faults: new Set(["transfer_leadership"]),
      network: { ...settings.network, loss: 0, lateProbability: 0 },
    },
  };
}
