/** Decides when a port is probed, and when it must listen again. */
import { PORT_LIMITS } from "../mod.ts";

export type PortAction = "none" | "probe" | "listen_again";

export class PortHealth {
  /** Checks since the last accepted connection. Checks are counted, since a stall is no failure. */
  #silentChecks = 0;
  #hasProbeConnected = false;
  #isDead = false;

  get isDead(): boolean {
    return this.#isDead;
  }

  onAccepted(): void {
    this.#silentChecks = 0;
    this.#isDead = false;
  }

  onProbeConnected(): void {
    this.#hasProbeConnected = true;
  }

  /** A new listener is probed at the next check. */
  onListening(): void {
    this.#silentChecks = PORT_LIMITS.idleChecks - 1;
  }

  check(isListening: boolean): PortAction {
    if (!isListening) {
      this.#isDead = true;
      return "listen_again";
    }
    const { idleChecks, probeChecks } = PORT_LIMITS;
    if (++this.#silentChecks === idleChecks) return "probe";
    if (this.#silentChecks < idleChecks + probeChecks) return "none";
    this.#silentChecks = 0;
    // A firewall can keep a node from its own port. Its probes then prove nothing.
    if (!this.#hasProbeConnected) return "none";
    this.#isDead = true;
    return "listen_again";
  }
}
