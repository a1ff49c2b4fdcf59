// Connections of another user of this machine.

import { fromFileUrl } from "@std/path";
import { needs } from "./needs/mod.ts";

export const OTHER_UID = 65_534;

const RELAY = fromFileUrl(new URL("other_user_relay.ts", import.meta.url));

/** A process of another user. What a client sends to `address` reaches the target through a socket of that user. */
export class OtherUser {
  private constructor(private readonly child: Deno.ChildProcess, readonly address: string) {}

  /** `target` is `host:port`. */
  static async relay(target: string): Promise<OtherUser> {
    await needs("other-user");
    const [, host = "", port = ""] = /^\[?(.+?)\]?:(\d+)$/.exec(target) ?? [];
    const child = new Deno.Command(Deno.execPath(), {
      args: ["run", "--quiet", "--allow-all", "--no-config", RELAY, `${OTHER_UID}`, host, port],
      env: { NO_COLOR: "1" },
      stdin: "null",
      stdout: "piped",
    }).spawn();
    for await (const line of child.stdout.pipeThrough(new TextDecoderStream())) {
      return new OtherUser(child, `127.0.0.1:${line.trim()}`);
    }
    throw new Error(`the relay has ended with exit code ${(await child.status).code}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.child.kill("SIGKILL");
    await this.child.status;
  }
}
