import { ConveyorError } from "../../base/mod.ts";
import type { RaftPort } from "./transport.ts";

/** For a node that is alone for all its life, and so opens no socket. */
export function portWithoutPeers(address: string): RaftPort {
  const refuse = () => Promise.reject(new ConveyorError("unavailable", "this node has no peers"));
  const close = () => Promise.resolve();
  return {
    ...{ address, close, sendIntroduction: refuse, onIntroduction() {} },
    join: () => ({ close, request: refuse, send() {}, setMembers() {} }),
  };
}
