import { join } from "../../../../base/paths/mod.ts";
import { messageOf } from "../../../../base/mod.ts";
import { type Address, parseAddress } from "../../../../base/config/mod.ts";
import { CertificateAuthority, type KeyPair } from "../../certificate_authority.ts";
import type { Invocation } from "../../command.ts";
import { commandLine } from "../../command_line.ts";
import { CommandError, EXIT, UsageError } from "../../errors.ts";
import type { Io } from "../../io.ts";

const CA_DAYS = 3_650;
const DAYS = { min: 1, max: CA_DAYS, default: 365 } as const;
const DEFAULT_CLIENT = "admin";

export async function run({ args: [, dir = ""], flagValues }: Invocation, io: Io): Promise<number> {
  const nodes = parseNodes(flagValues.get("nodes")?.at(-1));
  const client = flagValues.get("client")?.at(-1) ?? DEFAULT_CLIENT;
  if (!/^[\w.@-]+$/.test(client)) {
    throw new UsageError(`--client: must contain only letters, digits and .@_-, got ${client}`);
  }
  const days = parseDays(flagValues.get("days")?.at(-1));
  const now = io.clock.wall();
  try {
    await Deno.mkdir(dir, { recursive: true, mode: 0o700 });
    const authority = await openAuthority(dir, now, io);
    const created = [
      ...nodes.map(async (node) => save(dir, node, await authority.issueNode(node, now, days))),
      save(dir, client, await authority.issueClient(client, now, days)),
    ];
    for (const path of await Promise.all(created)) io.out(`created ${path}\n`);
  } catch (error) {
    if (error instanceof CommandError) throw error;
    throw new CommandError(`${dir}: ${messageOf(error)}`);
  }
  printNextSteps(dir, nodes, client, io);
  return EXIT.ok;
}

/** Uses the CA in `dir`, or creates one. */
async function openAuthority(dir: string, now: number, io: Io): Promise<CertificateAuthority> {
  const [cert, key] = [io.readFile(join(dir, "ca.crt")), io.readFile(join(dir, "ca.key"))];
  if (cert !== undefined && key !== undefined) {
    return await CertificateAuthority.load({ cert, key });
  }
  if (cert !== undefined || key !== undefined) {
    throw new CommandError(`${dir}: has only one of ca.crt and ca.key; restore the other one`);
  }
  const authority = await CertificateAuthority.create(now, CA_DAYS);
  io.out(`created ${await save(dir, "ca", authority.pem)}\n`);
  return authority;
}

/** Returns the path of the certificate. */
async function save(dir: string, name: string, { cert, key }: KeyPair): Promise<string> {
  const path = join(dir, name.replaceAll(":", "-"));
  await Deno.writeTextFile(`${path}.key`, key, { mode: 0o600 });
  await Deno.writeTextFile(`${path}.crt`, cert);
  return `${path}.crt`;
}

function printNextSteps(dir: string, nodes: readonly string[], client: string, io: Io): void {
  const [node] = nodes;
  const files = (name: string) => {
    const path = join(dir, name.replaceAll(":", "-"));
    return `--tls-cert ${path}.crt --tls-key ${path}.key --tls-ca ${join(dir, "ca.crt")}`;
  };
  if (node !== undefined) {
    io.out(`\nStart a node:  ${commandLine("run")} --node-id 1 ${files(node)}\n`);
  }
  io.out(`Call a node:   ${commandLine("status")} ${files(client)}\n`);
}

function parseNodes(value: string | undefined): string[] {
  return (value?.split(",") ?? []).map((node) => {
    const host = node.trim();
    const address: Address | undefined = parseAddress(
      host.includes(":") ? `[${host}]:1` : `${host}:1`,
    );
    if (address !== undefined) return address.host;
    throw new UsageError(
      `--nodes: must be names or IP addresses without ports, got ${JSON.stringify(node)}`,
    );
  });
}

function parseDays(value: string | undefined): number {
  if (value === undefined) return DAYS.default;
  const days = Number(value);
  if (Number.isInteger(days) && days >= DAYS.min && days <= DAYS.max) return days;
  throw new UsageError(`--days: must be ${DAYS.min} to ${DAYS.max}, got ${JSON.stringify(value)}`);
}
