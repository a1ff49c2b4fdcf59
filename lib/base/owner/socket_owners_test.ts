import assert from "node:assert/strict";
import { needs } from "../../../tests/support/needs/mod.ts";
import { OTHER_UID, OtherUser } from "../../../tests/support/other_user.ts";
import type { TcpEnds } from "../auth/mod.ts";
import { SocketOwners } from "./mod.ts";

/** Runs `body` with the tables of this machine, as a node of the user `uid` reads them. */
async function withOwners(
  uid: number,
  body: (owners: SocketOwners) => Promise<void>,
): Promise<void> {
  await needs("linux");
  await needs("ipv6");
  using ipv4 = await Deno.open("/proc/self/net/tcp");
  using ipv6 = await Deno.open("/proc/self/net/tcp6");
  await body(new SocketOwners([ipv4, ipv6], uid));
}

function endsOf({ localAddr, remoteAddr }: Deno.TcpConn): TcpEnds {
  return {
    localAddress: localAddr.hostname,
    localPort: localAddr.port,
    remoteAddress: remoteAddr.hostname,
    remotePort: remoteAddr.port,
  };
}

const ROUTES: readonly (readonly [listen: string, dial: string])[] = [
  ["127.0.0.1", "127.0.0.1"],
  ["127.0.0.2", "127.0.0.2"],
  ["::1", "::1"],
  ["127.0.0.1", "::ffff:127.0.0.1"],
  ["::ffff:127.0.0.1", "127.0.0.1"],
];

Deno.test("a client of this user is recognized over IPv4, IPv6 and mapped addresses", () =>
  withOwners(Deno.uid() ?? 0, async (owners) => {
    for (const [listen, dial] of ROUTES) {
      using listener = Deno.listen({ hostname: listen, port: 0 });
      using client = await Deno.connect({ hostname: dial, port: listener.addr.port });
      using accepted = await listener.accept();
      assert.equal(owners.isOwnClient(endsOf(accepted)), true, `${dial} to ${listen}`);
      assert.equal(owners.isForeignServer(endsOf(client)), false, `${dial} to ${listen}`);
    }
  }));

Deno.test("a socket that its client has closed belongs to no user, though it reads as root", () =>
  withOwners(Deno.uid() ?? 0, async (owners) => {
    using listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
    const client = await Deno.connect({ port: listener.addr.port });
    const accepted = await listener.accept();
    const ends = endsOf(accepted);
    client.close();
    assert.equal(await accepted.read(new Uint8Array(1)), null);
    assert.equal(owners.isOwnClient({ ...ends }), false, "FIN_WAIT2");
    accepted.close();
    assert.equal(owners.isOwnClient({ ...ends }), false, "TIME_WAIT");
    assert.equal(owners.isOwnClient({}), false);
  }));

Deno.test("a socket of another user is foreign to all but that user", async () => {
  for (const [uid, isOwn] of [[0, false], [1_000, false], [OTHER_UID, true]] as const) {
    await withOwners(uid, async (owners) => {
      for (const [listen, dial] of ROUTES) {
        using listener = Deno.listen({ hostname: listen, port: 0 });
        await using other = await OtherUser.relay(`[${dial}]:${listener.addr.port}`);
        using client = await Deno.connect({ port: Number(other.address.split(":")[1]) });
        using accepted = await listener.accept();
        assert.equal(owners.isOwnClient(endsOf(accepted)), isOwn, `${dial} to ${listen}`);
        assert.equal(owners.isForeignServer(endsOf(client)), !isOwn);
      }
    });
  }
});
