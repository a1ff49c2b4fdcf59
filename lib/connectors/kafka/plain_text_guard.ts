/** Kafka has no URL that could state a TLS mode, so without the option `tls` the address of each broker decides. */
import { scopeOf } from "../../steps/servers/address_scope.ts";
import { DecisionError } from "../../steps/step.ts";
import type { Connection } from "./options.ts";

/** The `context` of a client without `tls`. `patch_library.ts` asks it before a connection sends its first byte. */
export class PlainTextGuard {
  constructor(private readonly mechanism: Connection["mechanism"] | undefined) {}

  /** `name` is that of the broker, and `address` that of the connected peer. */
  findRefusal(name: string, address: string | undefined): DecisionError | undefined {
    const scope = scopeOf(address);
    if (scope === "public") return refuse(`${name} has a public address, which needs TLS`);
    if (scope === "local" || this.mechanism !== "PLAIN") return undefined;
    return refuse(`mechanism PLAIN would send the password to ${name} in clear text`);
  }
}

function refuse(cause: string): DecisionError {
  return new DecisionError({
    text: `Kafka: ${cause}; set tls: true, or tls: false to connect without encryption`,
    options: [["tls", "true"], ["tls", "false"]],
    failureKind: "tls",
  });
}
