/** The types of the values of settings, each with the text that says what it allows. */
import * as z from "zod";
import { formatDuration, parseDuration } from "../mod.ts";
import { type Address, isUnspecified, parseAddress } from "./address.ts";
import { CONFIG_LIMITS } from "./limits.ts";
import { type Network, parseNetwork } from "./network.ts";

/** Metadata of a setting. Its type has `allowed`, the setting itself the rest. */
export type SettingMeta = {
  /** Allowed values, to complete "must be …". */
  readonly allowed?: string;
  /** One line for `--help`, without a full stop. */
  readonly description?: string;
  /** Further sentences for the documentation. */
  readonly details?: string;
  /** Errors and output do not show the value. */
  readonly isSecret?: boolean;
};

export const allows = <S extends z.ZodType>(schema: S, allowed: string): S =>
  schema.meta({ allowed });

type Parsed<T> = z.ZodPipe<z.ZodString, z.ZodTransform<T, string>>;

type Range = { readonly min: number; readonly max: number };

export const integer = ({ min, max }: Range): z.ZodInt =>
  allows(z.int().min(min).max(max), `an integer from ${min} to ${max}`);

export const oneOf = <const T extends readonly [string, ...string[]]>(
  values: T,
  allowed = `one of ${values.join(", ")}`,
): z.ZodEnum<z.core.util.ToEnum<T[number]>> => allows(z.enum(values), allowed);

export const fraction = (
  { above, max }: { readonly above: number; readonly max: number },
): z.ZodNumber => allows(z.number().gt(above).max(max), `a number above ${above}, at most ${max}`);

export const address = (isAllowed: (address: Address) => boolean): Parsed<Address> =>
  z.string().transform((hostPort, context): Address => {
    const parsed = parseAddress(hostPort);
    if (parsed && isAllowed(parsed)) return parsed;
    context.issues.push({ code: "custom", input: hostPort });
    return z.NEVER;
  });

export const listenAddress = (): Parsed<Address> =>
  allows(
    address(() => true),
    "host:port, such as 127.0.0.1:50051 or [::1]:50051; port 0 selects a free port",
  );

/** An empty string becomes undefined. */
export const optionalAddress = (
  isAllowed: (address: Address) => boolean,
  allowed: string,
): Parsed<Address | undefined> =>
  allows(
    z.string().transform((hostPort, context): Address | undefined => {
      if (hostPort === "") return undefined;
      const parsed = parseAddress(hostPort);
      if (parsed && isAllowed(parsed)) return parsed;
      context.issues.push({ code: "custom", input: hostPort });
      return z.NEVER;
    }),
    allowed,
  );

export const isConnectable = (address: Address): boolean =>
  address.port > 0 && !isUnspecified(address);

const byteLength = (value: string) => new TextEncoder().encode(value).length;

export const directory = (): z.ZodString =>
  allows(
    z.string().min(1).refine((path) =>
      byteLength(path) <= CONFIG_LIMITS.dataDirBytes && !path.includes("\0")
    ),
    `a path of 1 to ${CONFIG_LIMITS.dataDirBytes} bytes`,
  );

export const file = (): z.ZodString =>
  allows(
    z.string().refine((path) =>
      byteLength(path) <= CONFIG_LIMITS.dataDirBytes && !path.includes("\0")
    ),
    "empty, or the path of a file",
  );

export const peers = (): z.ZodArray<Parsed<Address>> =>
  allows(
    z.array(address(isConnectable)).max(CONFIG_LIMITS.peers),
    `a list of at most ${CONFIG_LIMITS.peers} addresses host:port, not 0.0.0.0, [::] or port 0`,
  );

export const secret = (): z.ZodString => {
  const { min, max } = CONFIG_LIMITS.clusterSecretLength;
  return allows(
    z.string().refine((it) => it === "" || (it.length >= min && it.length <= max)),
    `empty, or ${min} to ${max} characters`,
  );
};

export const network = (): Parsed<Network> =>
  z.string().transform((text, context): Network => {
    const parsed = parseNetwork(text);
    if (parsed) return parsed;
    context.issues.push({ code: "custom", input: text });
    return z.NEVER;
  });

export const webhookUrl = (): z.ZodString =>
  allows(
    z.string().refine((it) => it === "" || /^https?:$/.test(URL.parse(it)?.protocol ?? "")),
    "empty, or a URL with http:// or https://",
  );

export const routingKey = (): z.ZodString =>
  allows(z.string().regex(/^(\w{32})?$/), "empty, or a key of 32 characters");

export const duration = ({ min, max }: Range): z.ZodString =>
  allows(
    z.string().refine((it) => parseDuration(it) >= min && parseDuration(it) <= max),
    `a time with its unit, from ${formatDuration(min)} to ${formatDuration(max)}`,
  );
