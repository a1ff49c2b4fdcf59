/** Opens a connection: the hosts in turn, with TLS as `tls`, `ssl-mode` or the address says. */
import type { Socket } from "node:net";
import type { Connection } from "mysql2";
import { STEP_LIMITS } from "../../../base/mod.ts";
import { openScopedSocket } from "../../../steps/servers/address_scope.ts";
import { toConnectError } from "../../../steps/servers/unstated_mode.ts";
import type { StepContext } from "../../../steps/step.ts";
import { withTimeLimit } from "../../../steps/time_limit.ts";
import { Link } from "./link.ts";
import { explainLogin, lacksTls } from "./login_errors.ts";
import { chooseMode, readPems, toSslOptions, verifyBeforeLogin } from "./tls.ts";
import type { Address, Target } from "./url.ts";

export type Context = Pick<StepContext, "timers" | "status" | "files">;

export async function connect(target: Target, context: Context, stop: AbortSignal): Promise<Link> {
  const { addresses, parameters } = target;
  const limitMs = 1_000 * Number(parameters.get("connect-timeout")) || STEP_LIMITS.connectTimeoutMs;
  const errors: string[] = [];
  const causes: Error[] = [];
  for (const address of addresses) {
    const { host, port } = address;
    const name = parameters.get("socket") ?? `${host.includes(":") ? `[${host}]` : host}:${port}`;
    const waitsFor = `MySQL at ${name}`;
    try {
      const link = await withTimeLimit(
        context,
        { waitsFor, signal: stop, limitMs },
        async (signal) => {
          const { connection, socket } = await logIn(target, address, context, signal);
          return await Link.start(connection, socket, waitsFor, context, signal);
        },
      );
      if (addresses.length === 1 || !link.server.isReadOnly) return link;
      link[Symbol.dispose]();
      throw new Error("it is read-only");
    } catch (error) {
      stop.throwIfAborted();
      const cause = explainLogin(error, target);
      causes.push(cause);
      errors.push(`cannot connect to ${name}: ${cause.message}`);
    }
  }
  throw toConnectError(`MySQL: ${errors.join("; ")}`, causes);
}

/** `offersTls` is false once the server has declined it. */
async function logIn(
  target: Target,
  address: Address,
  context: Context,
  signal: AbortSignal,
  offersTls: boolean = true,
): Promise<{ readonly connection: Connection; readonly socket: Socket }> {
  // Loaded when it is needed: a node without such a step saves the memory.
  const { createConnection } = (await import("mysql2")).default;
  const { parameters, database } = target;
  const pems = await readPems(target, context.files);
  const path = parameters.get("socket");
  // Each attempt is judged by its own socket, since a name can have several addresses.
  const { socket, scope } = await openScopedSocket(path === undefined ? address : { path }, signal);
  const chosen = chooseMode(target, scope);
  const mode = chosen === "preferred" && !offersTls ? "disabled" : chosen;
  const ssl = toSslOptions(target, mode, pems);
  // Without it, the certificate of an IP address is checked against `localhost`.
  Reflect.set(socket, "_host", address.host);
  const connection = createConnection({
    ...address,
    stream: socket,
    connectTimeout: 0,
    flags: ["-LOCAL_FILES"],
    user: parameters.get("user") ?? "",
    password: parameters.get("password") ?? "",
    ...database !== undefined && { database },
    ...ssl && { ssl },
    dateStrings: true,
    jsonStrings: true,
    supportBigNumbers: true,
    bigNumberStrings: true,
    charset: "UTF8MB4_GENERAL_CI",
    allowPublicKeyRetrieval: /^(|true|1|on)$/i.test(
      parameters.get("get-server-public-key") ?? "no",
    ),
    connectAttributes: { program_name: "conveyor-etl-router" },
  });
  if (ssl?.rejectUnauthorized) verifyBeforeLogin(connection, target, address, pems);
  try {
    await new Promise((resolve, reject) => connection.on("connect", resolve).on("error", reject));
    return { connection, socket };
  } catch (error) {
    socket.destroy();
    if (mode !== "preferred" || !lacksTls(error)) throw error;
    return await logIn(target, address, context, signal, false);
  }
}
