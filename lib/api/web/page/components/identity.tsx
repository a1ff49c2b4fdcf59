/** Who is signed in, and what that allows. */
import type { JSX } from "preact";
import { call } from "../api/client.ts";
import { messageOf } from "../api/errors.ts";
import { reportFailure } from "../state/actions.ts";
import { canChange, isSignedOut, session } from "../state/session.ts";
import { Notice } from "./basics.tsx";

export function SignedIn(): JSX.Element | null {
  if (!session.value?.needs_token) return null;
  const { name, role } = session.value;
  return (
    <span class="signed-in">
      <span class="cut muted" title={`Token ${name}, role ${role}`}>{role}: {name}</span>
      <button type="button" class="btn" onClick={() => void signOut()}>Sign out</button>
    </span>
  );
}

async function signOut(): Promise<void> {
  try {
    await call("DELETE /api/session", {});
    session.value = undefined;
    isSignedOut.value = true;
  } catch (error) {
    reportFailure("You are still signed in", { failure: "failed", message: messageOf(error) });
  }
}

export function PermissionNotice(): JSX.Element | null {
  if (session.value === undefined) return null;
  const { is_other_user: isOtherUser, role, only } = session.value;
  if (isOtherUser) {
    return (
      <Notice state="paused" title="This page is read-only, and shows no payloads">
        The node has no tokens, so it obeys only the user who runs it. On Linux, run the browser as
        that user. On macOS and Windows, open the link that the node printed at its last start.
      </Notice>
    );
  }
  if (canChange.value && only.length === 0) return null;
  return (
    <p class="muted">
      {!canChange.value &&
        `The role ${role} can't change or run anything, or see records and logs. The role operator can. `}
      {only.length > 0 && `This token sees and counts only the names ${only.join(", ")}.`}
    </p>
  );
}
