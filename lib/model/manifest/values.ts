/** Schemas of values in manifests. */
import * as z from "zod";
import { MANIFEST_LIMITS } from "../../base/mod.ts";
import { type Address, expectation, formatValue, parseAddress } from "../../base/config/mod.ts";
import { explainOldName, formatDuration, parseDuration, toCurrent } from "../aliases/mod.ts";

const NAME =
  `1 to ${MANIFEST_LIMITS.nameBytes} bytes without spaces, slashes or control characters`;

const byteLength = (value: string) => new TextEncoder().encode(value).length;

export const name = (): z.ZodType<string> =>
  z.string().refine(
    (value) => /^[^\s/\p{C}]+$/u.test(value) && byteLength(value) <= MANIFEST_LIMITS.nameBytes,
    { error: ({ input }) => `must be ${NAME}, got ${formatValue(input)}` },
  ).meta({ pattern: "^[^\\s/]+$" });

export const integer = (max: number): z.ZodInt => {
  const error = `must be an integer from 0 to ${max}`;
  return z.int({ error }).min(0, { error }).max(max, { error });
};

/** A time such as `100ms` or `5s`, as whole milliseconds. */
export function duration(maxMs: number): z.ZodType<number, string> {
  const error = `must be a time with its unit, from 0s to ${formatDuration(maxMs)}`;
  return z.string({ error })
    .refine((text) => parseDuration(text) <= maxMs, {
      error: ({ input }) => expectation(error, input),
      abort: true,
    })
    .transform((text) => Math.round(parseDuration(text)));
}

/** Returns a schema that also accepts the family's names in the map `scope`. */
export function withAliases<Output>(scope: string, schema: z.ZodType<Output>): z.ZodType<Output> {
  return z.preprocess((given, context) => {
    const value = toCurrent(scope, given);
    for (const name of Object.keys(Object(value))) {
      const message = explainOldName(scope, name, value);
      if (message) context.issues.push({ code: "custom", input: value, path: [name], message });
    }
    return value;
  }, schema);
}

export const stringMap = (): z.ZodType<Record<string, string>> =>
  z.record(z.string(), z.string()).default({});

export const endpoint = (): z.ZodType<Address> =>
  z.string().transform((hostPort, context): Address => {
    const address = parseAddress(hostPort);
    if (address && address.port > 0) return address;
    context.issues.push({
      code: "custom",
      input: hostPort,
      message: `must be host:port, such as kafka-source:7001 or [::1]:7001, got ${
        formatValue(hostPort)
      }`,
    });
    return z.NEVER;
  });

/** A boolean, or a map with settings for the service, which enables TLS by default. */
export const tls = (): z.ZodType<boolean> =>
  z.union([z.boolean(), z.looseObject({ enabled: z.boolean().default(true) })], {
    error: "must be true, false, or a map",
  }).transform((value) => typeof value === "boolean" ? value : value.enabled);

/** Services receive strings, so other values are encoded as JSON. */
export const configValue = z.unknown().transform((value, context): string => {
  if (typeof value === "string") return value;
  const inexact = findInexactNumber(value);
  if (inexact === undefined) return JSON.stringify(value ?? null);
  context.issues.push({ code: "custom", input: value, message: inexactError(inexact) });
  return z.NEVER;
});

export function inexactError(inexact: number): string {
  return `contains a number that JSON cannot represent exactly (${inexact}); quote it`;
}

/** Finds a number that was rounded by the parser, or that is not finite. */
export function findInexactNumber(value: unknown): number | undefined {
  if (typeof value === "number") {
    const isExact = Number.isFinite(value) &&
      (!Number.isInteger(value) || Number.isSafeInteger(value));
    return isExact ? undefined : value;
  }
  if (typeof value !== "object" || value === null) return undefined;
  for (const item of Object.values(value)) {
    const found = findInexactNumber(item);
    if (found !== undefined) return found;
  }
  return undefined;
}
