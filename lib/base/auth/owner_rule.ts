/** A node without tokens keeps built-in steps and payloads to the user who runs it. */
import { ConveyorError } from "../mod.ts";
import type { Identity } from "./identity.ts";

export function isOtherUser({ isOwner }: Identity): boolean {
  return isOwner !== undefined && !isOwner();
}

/** Whether the client may see payloads, and the errors that can quote them. */
export function maySeeRecords(identity: Identity): boolean {
  return (identity.role === "operator" || identity.role === "admin") && !isOtherUser(identity);
}

/** Throws ConveyorError `permission_denied` for another user. `action` follows "may". */
export function requireOwner(identity: Identity, action: string): void {
  if (!isOtherUser(identity)) return;
  const message = `this node has no tokens, so only the user who runs it may ${action}; ` +
    "connect as that user, or give the node tokens: see `help security`";
  throw new ConveyorError("permission_denied", message);
}
