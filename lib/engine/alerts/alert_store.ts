import { ALERT_LIMITS } from "../../base/mod.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import { type Alert, updateAlerts } from "../../cluster/state/mod.ts";

/** The alerts whose end is not announced yet. Both methods can fail with ConveyorError. */
export interface AlertStore {
  read(): Promise<ReadonlyMap<string, Alert>>;
  update(alerts: readonly Alert[], endedIds: readonly string[]): Promise<void>;
}

/** The next leader continues with these alerts. */
export function replicatedAlerts(plane: Pick<ControlPlane, "read" | "propose">): AlertStore {
  return {
    read: () => plane.read((state) => new Map(state.alerts), { consistency: "linearizable" }),
    async update(alerts, endedIds): Promise<void> {
      const { perCommand } = ALERT_LIMITS;
      for (let at = 0; at < Math.max(alerts.length, endedIds.length); at += perCommand) {
        await plane.propose({
          type: "update_alerts",
          alerts: alerts.slice(at, at + perCommand),
          endedIds: endedIds.slice(at, at + perCommand),
        });
      }
    },
  };
}

/** For a node without a majority, which cannot write to the replicated state. */
export function alertsInMemory(): AlertStore {
  const table = new Map<string, Alert>();
  return {
    read: () => Promise.resolve(new Map(table)),
    update(alerts, endedIds): Promise<void> {
      updateAlerts(table, { alerts, endedIds });
      return Promise.resolve();
    },
  };
}
