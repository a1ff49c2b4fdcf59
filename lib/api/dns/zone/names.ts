/** The names of the zone. */
import { isDnsLabel } from "../../../base/mod.ts";
import { formatIp, type Ip, parseIp } from "../../../base/config/mod.ts";
import type { ReadonlyServiceTable } from "../../../cluster/state/mod.ts";

export const ZONE = "conveyor";
export const NAME_SERVER = `ns.${ZONE}`;

export type ZoneName =
  | { readonly kind: "apex" | "name_server" | "unknown" }
  /** The name has no records, but names below it do. NXDOMAIN would deny those too: RFC 8020. */
  | { readonly kind: "branch" }
  | { readonly kind: "address"; readonly ip: Ip }
  | { readonly kind: "service" | "srv_only"; readonly label: string };

/** `labels` are in lower case, and end with the zone. */
export function parseName(labels: readonly string[]): ZoneName {
  const [, branch, second, third] = labels.toReversed();
  if (branch === undefined) return { kind: "apex" };
  if (branch === "ns" && second === undefined) return { kind: "name_server" };
  if (branch !== "service" && branch !== "addr") return { kind: "unknown" };
  if (second === undefined) return { kind: "branch" };
  if (branch === "addr") {
    const ip = third === undefined ? parseAddressLabel(second) : undefined;
    return ip === undefined ? { kind: "unknown" } : { kind: "address", ip };
  }
  if (third === undefined) {
    return second === "_tcp" ? { kind: "branch" } : { kind: "service", label: second };
  }
  const isRfc2782 = labels.length === 4 && second === "_tcp" && third.startsWith("_");
  return isRfc2782 ? { kind: "srv_only", label: third.slice(1) } : { kind: "unknown" };
}

/** The target of an SRV record must be a name. This one holds the address, so it never gets stale. */
export function nameOfAddress(ip: Ip): string {
  return `${formatIp(ip).replace(/[.:]/g, "-")}.addr.${ZONE}`;
}

function parseAddressLabel(label: string): Ip | undefined {
  if (!isDnsLabel(label)) return undefined;
  return parseIp(label.replaceAll("-", ".")) ?? parseIp(label.replaceAll("-", ":"));
}

/**
 * The registered names that equal `label` in any case, lower case first. It follows only prefixes
 * that some name has, so it needs no second index: O(length × log(all services)) per spelling.
 */
export function findSpellings(services: ReadonlyServiceTable, label: string): string[] {
  const firstNameFrom = (prefix: string): string | undefined => {
    for (const { name } of services.startingAtName(prefix)) return name;
    return undefined;
  };
  let prefixes = [""];
  for (const character of label) {
    const cases = [...new Set([character.toLowerCase(), character.toUpperCase()])];
    prefixes = prefixes.flatMap((prefix) => cases.map((next) => prefix + next))
      .filter((prefix) => firstNameFrom(prefix)?.startsWith(prefix));
  }
  return prefixes.filter((name) => firstNameFrom(name) === name);
}
