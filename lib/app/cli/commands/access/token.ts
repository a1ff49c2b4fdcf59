import type { CreateTokenRequest } from "../../../../../proto/gen/conveyor_etl/access/CreateTokenRequest.ts";
import { type Role, ROLES } from "../../../../base/auth/mod.ts";
import { loadProtos } from "../../../../api/grpc/rpc/protos.ts";
import { callOnce } from "../../client.ts";
import type { Invocation } from "../../command.ts";
import { EXIT, UsageError } from "../../errors.ts";
import { formatEnum, formatTime, toPlainData } from "../../output/format.ts";
import type { Io } from "../../io.ts";
import { printResult } from "../../output/output.ts";
import { formatTable } from "../../output/table.ts";
import { parseTimeFlag } from "../../parse_time_flag.ts";

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const [action, name] = invocation.args;
  if (action === "list") return await list(invocation, io);
  if (name === undefined) throw new UsageError("NAME: is missing");
  return await (action === "create" ? create(name, invocation, io) : revoke(name, invocation, io));
}

async function create(name: string, invocation: Invocation, io: Io): Promise<number> {
  const { flagValues, servers } = invocation;
  const role = parseRole(flagValues.get("role")?.at(-1));
  const certificate = flagValues.has("certificate");
  const request: CreateTokenRequest = {
    name,
    role: `ROLE_${role.toUpperCase() as Uppercase<Role>}`,
    only: [...flagValues.get("only") ?? []],
    expires_after: parseExpiry(flagValues.get("expires")?.at(-1)),
    certificate,
  };
  const { token } = await callOnce(servers, io, loadProtos().access.CreateToken, request);
  const data = { name, role, only: request.only, ...(certificate ? {} : { token }) };
  printResult(io, invocation, data, () => {
    return certificate ? `certificates with the name ${name} have the role ${role}` : token;
  });
  return EXIT.ok;
}

async function list(invocation: Invocation, io: Io): Promise<number> {
  const { tokens } = await callOnce(invocation.servers, io, loadProtos().access.ListTokens, {});
  printResult(io, invocation, { tokens: toPlainData(tokens) }, () =>
    formatTable(
      ["NAME", "KIND", "ROLE", "ONLY", "CREATED", "EXPIRES"],
      tokens.map((token) => [
        token.name,
        token.certificate ? "certificate" : "token",
        formatEnum(token.role, "ROLE_"),
        token.only.join(", ") || "-",
        formatTime(token.created_at),
        formatTime(token.expires_at) || "never",
      ]),
      "no tokens",
    ));
  return EXIT.ok;
}

async function revoke(name: string, invocation: Invocation, io: Io): Promise<number> {
  await callOnce(invocation.servers, io, loadProtos().access.RevokeToken, { name });
  printResult(io, invocation, { name, action: "revoked" }, () => `token ${name} revoked`);
  return EXIT.ok;
}

function parseRole(value: string | undefined): Role {
  const role = ROLES.find((one) => one === value);
  if (role !== undefined) return role;
  const allowed = `must be one of ${ROLES.join(", ")}`;
  throw new UsageError(
    value === undefined
      ? `--role: is required; ${allowed}`
      : `--role: ${allowed}, got ${JSON.stringify(value)}`,
  );
}

/** `30d` as a Duration; null without a value. */
function parseExpiry(value: string | undefined): { readonly seconds: number } | null {
  if (value === undefined) return null;
  return { seconds: Math.ceil(parseTimeFlag("expires", value) / 1_000) };
}
