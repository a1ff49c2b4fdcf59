/** Turns the flags of `register` into a registration and a check. */
import { CLI_LIMITS, hideInArgument, type Millis } from "../../../base/mod.ts";
import { type Address, isUnspecified, parseAddress } from "../../../base/config/mod.ts";
import type { RegisterRequest } from "../../../../proto/gen/conveyor_etl/registry/RegisterRequest.ts";
import type { Invocation } from "../command.ts";
import { UsageError } from "../errors.ts";
import type { FlagName } from "../flags.ts";
import { parseTimeFlag } from "../parse_time_flag.ts";
import { SERVICE_TYPES } from "../register_flags.ts";

export type Check =
  | { readonly kind: "tcp"; readonly address: Address }
  | {
    readonly kind: "grpc";
    readonly address: Address;
    readonly service: string;
    readonly useTls: boolean;
  }
  | { readonly kind: "url"; readonly url: URL };

export type Listing = {
  readonly serviceId: string;
  readonly name: string;
  readonly endpoint: Address;
  readonly request: RegisterRequest;
  readonly check: Check;
  readonly checkTimeoutMs: Millis;
  /** Replaces the host of the check in the handshake and in the request. */
  readonly serverName: string | undefined;
  /** Failed checks in a row that make the server unhealthy. */
  readonly failureLimit: number;
  readonly stopDelayMs: Millis;
};

const WIRE_TYPES = {
  source: "SERVICE_TYPE_SOURCE",
  transform: "SERVICE_TYPE_TRANSFORM",
  sink: "SERVICE_TYPE_SINK",
  lookup: "SERVICE_TYPE_LOOKUP",
} as const;

const MAX_WEIGHT = 2 ** 32 - 1;
const MAX_FAILURES = 1_000;
const TLS_FLAGS: readonly FlagName[] = ["check-cert", "check-key", "check-insecure"];

/** Throws UsageError. */
export function parseListing(flagValues: Invocation["flagValues"]): Listing {
  const valueOf = (flag: FlagName) => flagValues.get(flag)?.at(-1);
  const name = valueOf("name") ?? "";
  const endpoint = parseEndpoint(valueOf("endpoint") ?? "");
  const serviceId = valueOf("id") ?? `${name}-${endpoint.hostPort}`;
  const useTls = flagValues.has("endpoint-tls");
  const request: RegisterRequest = {
    identity: {
      service_id: serviceId,
      service_type: parseType(valueOf("type") ?? ""),
      name,
      version: valueOf("service-version") ?? "",
      group_id: valueOf("group") ?? "",
    },
    endpoint: { host: endpoint.host, port: endpoint.port, use_tls: useTls },
    metadata: {
      labels: parseLabels(flagValues.get("label") ?? []),
      weight: parseCount("weight", valueOf("weight") ?? "1", MAX_WEIGHT),
    },
    heartbeat_interval: { seconds: CLI_LIMITS.heartbeatIntervalMs / 1_000 },
  };
  const check = parseCheck(valueOf("check") ?? "tcp", endpoint, useTls);
  refuseUnusedFlags(check, flagValues);
  return {
    serviceId,
    name,
    endpoint,
    request,
    check,
    checkTimeoutMs: parseTime("timeout", valueOf("timeout") ?? "2s", 0.1),
    serverName: parseServerName(valueOf("check-server-name")),
    failureLimit: parseCount("check-failures", valueOf("check-failures") ?? "1", MAX_FAILURES),
    stopDelayMs: parseTime("stop-delay", valueOf("stop-delay") ?? "0", 0),
  };
}

function refuseUnusedFlags(check: Check, flagValues: Invocation["flagValues"]): void {
  if (check.kind === "tcp" && flagValues.has("check-server-name")) {
    throw new UsageError("--check-server-name: needs a --check with a URL, or grpc");
  }
  const usesTls = check.kind === "url"
    ? check.url.protocol === "https:"
    : check.kind === "grpc" && check.useTls;
  const flag = TLS_FLAGS.find((it) => flagValues.has(it));
  if (usesTls || flag === undefined) return;
  throw new UsageError(`--${flag}: needs a --check with https://, or grpc with --endpoint-tls`);
}

function invalid(flag: FlagName, rule: string, value: string): UsageError {
  return new UsageError(`--${flag}: must be ${rule}, got ${JSON.stringify(hideInArgument(value))}`);
}

function parseEndpoint(value: string): Address {
  const address = parseAddress(value);
  if (address === undefined || address.port === 0) {
    throw invalid("endpoint", "HOST:PORT, such as 10.0.0.7:8080 or [fd00::7]:8080", value);
  }
  if (!isUnspecified(address)) return address;
  throw invalid(
    "endpoint",
    "an address that clients can connect to, not the listen address",
    value,
  );
}

function parseType(value: string): typeof WIRE_TYPES[keyof typeof WIRE_TYPES] {
  const type = SERVICE_TYPES.find((it) => it === value);
  if (type !== undefined) return WIRE_TYPES[type];
  throw invalid("type", "source, transform or sink, or lookup for any other server", value);
}

function parseLabels(values: readonly string[]): Record<string, string> {
  const labels = new Map<string, string>();
  for (const label of values) {
    const [, key, value = ""] = /^([^=]+)=(.*)$/s.exec(label) ?? [];
    if (key === undefined) throw invalid("label", "KEY=VALUE", label);
    if (labels.has(key)) throw new UsageError(`--label: ${JSON.stringify(key)} is given twice`);
    labels.set(key, value);
  }
  return Object.fromEntries(labels);
}

function parseCount(flag: FlagName, value: string, max: number): number {
  if (/^[1-9]\d*$/.test(value) && Number(value) <= max) return Number(value);
  throw invalid(flag, `1 to ${max}`, value);
}

function parseTime(flag: FlagName, value: string, minSeconds: number): Millis {
  const ms = /^\d+(\.\d+)?$/.test(value) ? Number(value) * 1_000 : parseTimeFlag(flag, value);
  if (ms >= minSeconds * 1_000 && ms <= 3_600_000) return ms;
  throw invalid(flag, `${minSeconds} to 3600 seconds`, value);
}

function parseServerName(value: string | undefined): string | undefined {
  if (value === undefined || /^[\w-]+(\.[\w-]+)*$/.test(value)) return value;
  throw invalid("check-server-name", "a host name without a scheme or a port", value);
}

function parseCheck(value: string, address: Address, useTls: boolean): Check {
  if (value === "tcp") return { kind: "tcp", address };
  const grpc = /^grpc(?::(?!\/\/)(.+))?$/.exec(value);
  if (grpc !== null) return { kind: "grpc", address, service: grpc[1] ?? "", useTls };
  const url = /^https?:\/\//i.test(value) ? URL.parse(value) : null;
  if (url !== null) return { kind: "url", url };
  const example = `http://${address.hostPort}/health`;
  throw invalid("check", `tcp, grpc, grpc:SERVICE or a URL such as ${example}`, value);
}
