/** Converts AccessControl requests; throws `invalid_argument` that lists all errors. */
import { isNamePattern, ROLES } from "../../../base/auth/mod.ts";
import { type Millis, TOKEN_LIMITS } from "../../../base/mod.ts";
import type { CreateToken } from "../../../cluster/state/mod.ts";
import type { CreateTokenRequest__Output } from "../../../../proto/gen/conveyor_etl/access/CreateTokenRequest.ts";
import type { Duration__Output } from "../../../../proto/gen/google/protobuf/Duration.ts";
import { checkCount, checkDuration, checkId, parseEnum, RequestErrors } from "../rpc/validation.ts";
import { byWireName } from "../rpc/encoding/enum.ts";

const ROLES_FROM_WIRE = byWireName("ROLE", ROLES);

export function parseCreateToken(
  request: CreateTokenRequest__Output,
): Omit<CreateToken, "type" | "hash"> {
  const errors = new RequestErrors();
  const { name, only } = request;
  checkId(errors, "name", name);
  const role = parseEnum(errors, "role", ROLES_FROM_WIRE, request.role) ?? "viewer";
  if (checkCount(errors, "only", only.length, TOKEN_LIMITS.patterns)) {
    for (const [i, pattern] of only.entries()) {
      if (isNamePattern(pattern)) continue;
      errors.add(
        `only[${i}]`,
        "must be a name without blanks and commas, in which * matches any characters, of at most " +
          `${TOKEN_LIMITS.patternLength} characters`,
      );
    }
  }
  const expiresAfter = parseExpiry(errors, request.expires_after);
  errors.throwIfAny();
  return { name, role, only, expiresAfter };
}

/** 0 if the token does not expire. */
function parseExpiry(errors: RequestErrors, duration: Duration__Output | null): Millis {
  if (duration === null) return 0;
  const millis = checkDuration(errors, "expires_after", duration);
  const max = TOKEN_LIMITS.expiresAfterMaxMs;
  if (millis > 0 && millis <= max) return millis;
  if (!Number.isNaN(millis)) {
    errors.add("expires_after", `must be above 0, at most ${max / (24 * 3_600_000)} days`);
  }
  return 0;
}
