import { computed, signal } from "@preact/signals";
import type { Session } from "../../../http/api/contract.ts";

/** Whether the node has refused a request without a valid token. */
export const isSignedOut = signal(false);

export const session = signal<Session | undefined>(undefined);

/** Whether the reader may change anything, and see payloads. The node checks it again. */
export const canChange = computed(() => {
  if (session.value?.is_other_user) return false;
  const role = session.value?.role;
  return role === undefined || role === "operator" || role === "admin";
});
