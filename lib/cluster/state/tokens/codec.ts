/** The stored form of tokens, and of the commands that change them. */
import { ROLES, type Token } from "../../../base/auth/mod.ts";
import * as c from "../encoding/codec.ts";
import type { TokenCommand } from "./commands.ts";

/** A certificate has no hash. */
const GRANT = {
  name: c.string,
  role: c.oneOf(ROLES),
  only: c.strings,
  hash: c.orNone(c.string, ""),
};

export const TOKEN_COMMANDS: c.CommandCodecs<TokenCommand> = c.byType<TokenCommand>({
  create_token: { ...GRANT, expiresAfter: c.number },
  revoke_token: { name: c.string },
});

export const STORED_TOKEN: c.Codec<Token> = c.inline({
  ...GRANT,
  createdAt: c.number,
  expiresAt: c.orNone(c.number, 0),
});
