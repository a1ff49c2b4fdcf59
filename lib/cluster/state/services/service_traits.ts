import { StringPool } from "../collections/string_pool.ts";
import type { ServiceSpec } from "./service.ts";

/** What services deployed from the same manifest have in common. */
export type ServiceTraits =
  & Pick<
    ServiceSpec,
    | "serviceType"
    | "version"
    | "capabilities"
    | "recordTypes"
    | "maxConcurrentRequests"
    | "weight"
    | "heartbeatInterval"
  >
  & { readonly useTls: boolean; readonly labelNames: readonly string[] };

/** A full cache is cleared as a whole. */
const CAPACITY = 1_024;
/** Longer keys are hardly ever equal. */
const MAX_KEY_LENGTH = 1_024;

const TRAITS_BY_KEY = new Map<string, ServiceTraits>();
const LABEL_NAMES = new StringPool();

/** Services with equal traits share one object. */
export function internTraits(spec: ServiceSpec): ServiceTraits {
  const traits: ServiceTraits = {
    serviceType: spec.serviceType,
    version: spec.version,
    capabilities: spec.capabilities,
    recordTypes: spec.recordTypes,
    maxConcurrentRequests: spec.maxConcurrentRequests,
    weight: spec.weight,
    heartbeatInterval: spec.heartbeatInterval,
    useTls: spec.endpoint.useTls,
    labelNames: LABEL_NAMES.internList([...spec.labels.keys()]),
  };
  const key = JSON.stringify(traits);
  const known = TRAITS_BY_KEY.get(key);
  if (known !== undefined) return known;
  if (key.length > MAX_KEY_LENGTH) return traits;
  if (TRAITS_BY_KEY.size >= CAPACITY) TRAITS_BY_KEY.clear();
  TRAITS_BY_KEY.set(key, traits);
  return traits;
}
