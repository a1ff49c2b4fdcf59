import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { call } from "../api/client.ts";
import { messageOf } from "../api/errors.ts";
import { forgetLive } from "../api/live.ts";
import { Command, Notice } from "../components/basics.tsx";
import { addressOf } from "../state/address.ts";
import { isSignedOut, session } from "../state/session.ts";

const CREATE_TOKEN = "conveyor-etl-router token create NAME --role operator";

export function SignInPage(): JSX.Element {
  const [token, setToken] = useState("");
  const [error, setError] = useState("");
  const signIn = async (event: SubmitEvent) => {
    event.preventDefault();
    try {
      session.value = await call("POST /api/session", { token: token.trim() });
      // A reload would lose the drafts.
      forgetLive();
      isSignedOut.value = false;
    } catch (cause) {
      setError(messageOf(cause));
    }
  };
  return (
    <form class="panel empty sign-in" onSubmit={(event) => void signIn(event)}>
      <h1>Sign in</h1>
      {session.value !== undefined && (
        <Notice state="paused" title={`The sign-in of ${session.value.name} has ended`}>
          That happens with a sign-out in another window, a restart of the node, the end of the
          token, and after 12 hours. What you have typed stays.
        </Notice>
      )}
      <label class="field">
        Token
        <input
          type="password"
          required
          autofocus
          autocomplete="current-password"
          value={token}
          onInput={({ currentTarget }) => setToken(currentTarget.value)}
        />
      </label>
      {error !== "" && <Notice state="blocked" title="You can't sign in">{error}</Notice>}
      <button type="submit" class="btn main">Sign in</button>
      <div class="field">
        <h3>An administrator creates tokens:</h3>
        <Command command={CREATE_TOKEN} />
      </div>
      <a href={`${addressOf(["manual", "security"])}#tokens-and-roles`} target="_blank">
        Roles in the manual
      </a>
    </form>
  );
}
