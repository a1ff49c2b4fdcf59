/** The reasons for which DNS leaves out a service or some of its instances. */
import { isDnsLabel } from "../../../base/mod.ts";
import type { ReadonlyServiceTable, Service } from "../../../cluster/state/mod.ts";
import { hostOf } from "./hosts.ts";
import { findSpellings } from "./names.ts";

/** A warning. Equal messages about one service are the same problem. */
export type Problem = {
  readonly message: string;
  readonly service: string;
  readonly details?: Readonly<Record<string, string>>;
};

/** The problems that one registration shows. */
export function findProblems(services: ReadonlyServiceTable, instance: Service): Problem[] {
  const { name, serviceId, endpoint } = instance;
  if (!isDnsLabel(name)) {
    const message = "a service is not in DNS: its name is no DNS label; " +
      "use 1 to 63 letters, digits, _ and inner -";
    return [{ message, service: name }];
  }
  const [listed = "", ...hidden] = findSpellings(services, name);
  const problems = hidden.map((service): Problem => ({
    message: "a service is not in DNS: its name differs from another only in case; rename one",
    service,
    details: { other: listed },
  }));
  const host = hostOf(instance);
  if (host.kind !== "unusable") return problems;
  return [...problems, {
    message: `an instance is not in DNS: its host ${host.reason}; ` +
      "register an address that clients can reach",
    service: name,
    details: { instance: serviceId, host: endpoint.host },
  }];
}

export function unresolvedHost(service: string, host: string): Problem {
  const message = "this node finds no usable address for the host name of an instance, so most " +
    "clients cannot reach it; register an address, or a name that the node resolves";
  return { message, service, details: { host } };
}
