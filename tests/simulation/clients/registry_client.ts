import { type Command, getService, type Service } from "../../../lib/cluster/state/mod.ts";
import type { OpenOperation, ServiceInput, ServiceOutput } from "../../linearizability/mod.ts";
import type { NodeProcess } from "../machine.ts";
import type { WriteResult } from "./client.ts";
import { RecordedClient, type Target } from "./recorded_client.ts";
import { LONG_LEASE, serviceSpec } from "./service_spec.ts";

type Failed = Exclude<WriteResult<Command>, { type: "done" }>;

/** Registers, deregisters and reads services with leases that do not expire. */
export class RegistryClient extends RecordedClient<ServiceInput, ServiceOutput> {
  /** The last known registration ids by key. */
  readonly #registrationIds = new Map<string, string>();

  protected override async runOperation(process: NodeProcess, target: Target): Promise<void> {
    const draw = this.random.next();
    if (draw < 0.35) await this.#register(process, target);
    else if (draw < 0.5) await this.#deregister(process, target);
    else await this.#read(process, target);
  }

  async #register(process: NodeProcess, target: Target): Promise<void> {
    const { key } = target;
    const tag = `c${this.nextUniqueNumber()}`;
    const service = serviceSpec(key, tag, LONG_LEASE, this.random.integer(0, 12));
    const open = this.history.begin(this.number, key, { type: "register", tag });
    const written = await this.write(process, { type: "register", service });
    if (written.type !== "done") return this.#close(open, target, written);
    const { registrationId } = written.result;
    this.#registrationIds.set(key, registrationId);
    open.complete({ type: "registered", registrationId });
  }

  async #deregister(process: NodeProcess, target: Target): Promise<void> {
    const { key } = target;
    const registrationId = this.random.chance(0.3) ? "" : this.#registrationIds.get(key) ?? "";
    const input = { type: "deregister", registrationId } as const;
    const open = this.history.begin(this.number, key, input);
    const written = await this.write(process, {
      type: "deregister",
      serviceId: key,
      registrationId,
    });
    if (written.type === "done") open.complete({ type: "removed" });
    else this.#close(open, target, written);
  }

  #close(open: OpenOperation<ServiceOutput>, { slot, generation }: Target, failed: Failed): void {
    switch (failed.type) {
      case "rejected":
        return open.complete({ type: failed.code === "not_found" ? "not_found" : "fenced" });
      case "refused":
        return open.discard();
      case "unknown":
        this.keys.countUnknown(slot, generation);
        return open.outcomeUnknown();
    }
  }

  async #read(process: NodeProcess, { key }: Target): Promise<void> {
    const open = this.history.begin(this.number, key, { type: "read" });
    const read = await this.linearizableRead(process, (state) => getService(state, key));
    if (read === undefined) return open.discard();
    const { value } = read;
    if (value !== undefined) this.#registrationIds.set(key, value.registrationId);
    open.complete(outputOf(value));
  }
}

function outputOf(service: Service | undefined): ServiceOutput {
  if (service === undefined) return { type: "absent" };
  return { type: "found", tag: service.version, registrationId: service.registrationId };
}
