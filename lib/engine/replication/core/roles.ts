import type { NodeId, Revision } from "../../../base/mod.ts";
import type { Task, View } from "./protocol.ts";

/** What this node does with a partition. A partition without a role is of no concern to it. */
export type Role =
  /** The owner, while earlier nodes can have records that it lacks. */
  | { readonly name: "waiting"; readonly view: View; readonly hasTakenCopies: boolean }
  /** The owner, while its own copies become records. */
  | { readonly name: "collecting"; readonly view: View }
  /** The owner, with all records. It stays so for the epoch: the removal of a node takes none away. */
  | { readonly name: "owning"; readonly view: View }
  /** It has proposed to end its epoch, and does not know the outcome yet. */
  | { readonly name: "releasing"; readonly epoch: Revision }
  /** Another node is the owner, and gets its records, then its copies. */
  | { readonly name: "handing_over"; readonly view: View }
  /** The owner has all that it needs from this node. */
  | { readonly name: "settling"; readonly view: View };

export type OwnerRole = Extract<Role, { readonly name: "waiting" | "collecting" | "owning" }>;

export function isOwner(role: Role | undefined): role is OwnerRole {
  return role?.name === "waiting" || role?.name === "collecting" || role?.name === "owning";
}

export function epochOf(role: Role): Revision {
  return role.name === "releasing" ? role.epoch : role.view.epoch;
}

/** Nothing that the node has done in another epoch counts. */
export function afterView(before: Role | undefined, view: View): Role | undefined {
  const role = before !== undefined && epochOf(before) === view.epoch ? before : undefined;
  if (view.standing !== "owner") {
    if (view.standing === "none" && !view.hasRecords) return undefined;
    return { name: role?.name === "settling" ? "settling" : "handing_over", view };
  }
  if (role?.name === "releasing") return role;
  if (role?.name === "owning") return { name: "owning", view };
  return ownerRole(view, role?.name === "waiting" && role.hasTakenCopies);
}

/** The owner has got the copies of this node. */
export function afterCopies(role: Role, task: Task): Role {
  if (task === "send_copies") {
    return role.name === "handing_over" ? { name: "settling", view: role.view } : role;
  }
  return isOwner(role) && role.name !== "owning" ? ownerRole(role.view, true) : role;
}

function ownerRole(view: View, hasTakenCopies: boolean): Role {
  if (view.gap === "open") return { name: "waiting", view, hasTakenCopies };
  const hasCopies = view.hasCopies && view.copies !== "off" && !hasTakenCopies;
  return { name: hasCopies ? "collecting" : "owning", view };
}

/** How far the records of an owned partition are copied. */
export type Protection = {
  readonly isCopied: () => boolean;
  /** Whether all copies are on nodes that are not away. */
  readonly isOnPresentNodes: () => boolean;
  /** Nodes that are away, and that partitions should do without. */
  readonly excusable: readonly NodeId[];
};

export function tasksOf(role: Role | undefined, protection: Protection): Task[] {
  switch (role?.name) {
    case undefined:
    case "releasing":
      return [];
    case "handing_over":
      return [role.view.hasRecords ? "send_records" : "send_copies"];
    case "settling":
      return ["settle"];
    case "waiting":
    case "collecting":
    case "owning": {
      const tasks = changesOf(role, protection);
      if (role.name === "collecting") tasks.push("take_copies");
      if (role.view.hasRecords) tasks.push("send_records");
      return tasks;
    }
  }
}

/** Only an owner that has all records can say that they are on two disks. */
function changesOf({ name, view }: OwnerRole, protection: Protection): Task[] {
  if (view.copies === "off") return view.wantsCopies ? ["start"] : [];
  if (name !== "owning") return [];
  if (!view.wantsCopies) return view.gap === "none" ? ["end"] : [];
  if (!view.hasTwoVoters) return [];
  if (view.copies === "started") return protection.isCopied() ? ["mark"] : [];
  const hasExcusedAll = protection.excusable.every((id) => view.excused.includes(id));
  return !hasExcusedAll && protection.isOnPresentNodes() ? ["excuse"] : [];
}
