/** Abbreviations of time zones, as the time zone database and German programs write them. */

/** Hours east of UTC. Of several, the first counts unless the zone says otherwise. */
const HOURS: Readonly<Record<string, readonly number[]>> = {
  ...{ WET: [0], WEST: [1], BST: [1], CET: [1], CEST: [2], MET: [1], MEST: [2], MEZ: [1] },
  ...{ MESZ: [2], EET: [2], EEST: [3], MSK: [3, 4], IDT: [3], WAT: [1], CAT: [2], SAST: [2] },
  ...{ EAT: [3], PKT: [5], WIB: [7], WITA: [8], WIT: [9], HKT: [8], SGT: [8], JST: [9], KST: [9] },
  ...{ AWST: [8], ACST: [9.5], ACDT: [10.5], AEST: [10], AEDT: [11], NZST: [12], NZDT: [13] },
  ...{ NST: [-3.5], NDT: [-2.5], ADT: [-3], EST: [-5], EDT: [-4], CDT: [-5, -4], MST: [-7] },
  ...{ MDT: [-6], PST: [-8, 8], PDT: [-7], AKST: [-9], AKDT: [-8], HST: [-10] },
};

/** In wide use for several offsets, so only the zone decides. */
const AMBIGUOUS_HOURS: Readonly<Record<string, readonly number[]>> = {
  CST: [-6, 8, -5],
  IST: [5.5, 1, 2],
  AST: [-4, 3],
};

export const ZONE_NAMES: readonly string[] = Object.keys({ ...HOURS, ...AMBIGUOUS_HOURS });

export function isZoneName(name: string): boolean {
  return ZONE_NAMES.includes(name);
}

/** `zoneOffsetMs` is that of the zone at about that time. Undefined if the name is ambiguous. */
export function offsetOfName(name: string, zoneOffsetMs: number | undefined): number | undefined {
  const offsets = (HOURS[name] ?? AMBIGUOUS_HOURS[name] ?? []).map((hours) => hours * 3_600_000);
  // The zone can be an hour off, in daylight saving time.
  const near = (limitMs: number) =>
    offsets.find((it) => Math.abs(it - Number(zoneOffsetMs)) <= limitMs);
  return near(0) ?? near(3_600_000) ?? (name in HOURS ? offsets[0] : undefined);
}
