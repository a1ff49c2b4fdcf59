/**
 * Connections between nodes that share a secret. Before any other data, each side proves that it
 * knows the secret, without sending it:
 *
 * 1. The accepting side sends a challenge: random bytes, which say nothing about it.
 * 2. The caller sends a challenge of its own, and the HMAC of both. The other side closes the
 *    connection without a response if it is wrong.
 * 3. The accepting side sends its own HMAC of both.
 *
 * This neither encrypts the connection nor protects it from changes on the way; TLS does.
 */
import { Buffer } from "node:buffer";
import { createHmac, randomBytes, timingSafeEqual } from "node:crypto";
import { type Timers, TRANSPORT_LIMITS } from "../../../base/mod.ts";
import type { Socket, Sockets } from "./sockets.ts";

const CHALLENGE_BYTES = 32;
const PROOF_BYTES = 32;

/** Different inputs, so that no proof of one side is valid for the other. */
type Side = "caller" | "listener";

function prove(secret: string, side: Side, challenges: readonly Buffer[]): Buffer {
  const hmac = createHmac("sha256", secret).update(`conveyor ${side} `);
  for (const challenge of challenges) hmac.update(challenge);
  return hmac.digest();
}

/** Adds the proof of `secret` to `inner`. */
export function secretSockets(inner: Sockets, secret: string, timers: Timers): Sockets {
  return {
    ...inner,
    async listen(at, accept, failed, share) {
      const pending = new Set<Socket>();
      const onSocket = (socket: Socket) => {
        // It can be reset between two steps.
        socket.on("error", () => {});
        pending.add(socket);
        socket.once("close", () => pending.delete(socket));
        const address = socket.remoteAddress ?? "unknown";
        checkCaller(socket, secret, timers, (isProven) => {
          pending.delete(socket);
          if (isProven) return accept(socket);
          socket.destroy();
          failed(new Error(`${address}: the caller does not know cluster.secret`));
        });
        const [oldest] = pending;
        if (pending.size > TRANSPORT_LIMITS.unidentifiedConnections) oldest?.destroy();
      };
      const listener = await inner.listen(at, onSocket, failed, share);
      return {
        port: listener.port,
        close() {
          for (const socket of pending) socket.destroy();
          return listener.close();
        },
      };
    },
    dial(to, ready) {
      const socket: Socket = inner.dial(to, () => {
        proveCaller(socket, secret, timers, (problem) => {
          if (problem === undefined) ready();
          else socket.destroy(new Error(problem));
        });
      });
      return socket;
    },
  };
}

function checkCaller(
  socket: Socket,
  secret: string,
  timers: Timers,
  done: (isProven: boolean) => void,
): void {
  const own = randomBytes(CHALLENGE_BYTES);
  socket.write(own);
  receive(socket, CHALLENGE_BYTES + PROOF_BYTES, timers, (answer) => {
    if (answer === undefined) return done(false);
    const challenges = [own, answer.subarray(0, CHALLENGE_BYTES)];
    const proof = answer.subarray(CHALLENGE_BYTES);
    if (!timingSafeEqual(proof, prove(secret, "caller", challenges))) return done(false);
    socket.write(prove(secret, "listener", challenges));
    done(true);
  });
}

function proveCaller(
  socket: Socket,
  secret: string,
  timers: Timers,
  done: (problem: string | undefined) => void,
): void {
  receive(socket, CHALLENGE_BYTES, timers, (challenge) => {
    if (challenge === undefined) return done("the node does not use cluster.secret");
    const challenges = [challenge, randomBytes(CHALLENGE_BYTES)];
    socket.write(Buffer.concat([...challenges.slice(1), prove(secret, "caller", challenges)]));
    receive(socket, PROOF_BYTES, timers, (proof) => {
      const isProven = proof !== undefined &&
        timingSafeEqual(proof, prove(secret, "listener", challenges));
      done(isProven ? undefined : "the node has another cluster.secret");
    });
  });
}

/**
 * Passes on exactly `length` bytes, or undefined if more or fewer arrive: the other side sends
 * nothing else until it gets a response.
 */
function receive(
  socket: Socket,
  length: number,
  timers: Timers,
  done: (bytes: Buffer | undefined) => void,
): void {
  let received = Buffer.alloc(0);
  const finish = (bytes: Buffer | undefined) => {
    cancel();
    socket.off("data", onData).off("close", onEnd).off("end", onEnd).off("error", onEnd);
    done(bytes);
  };
  const onData = (chunk: Buffer) => {
    received = Buffer.concat([received, chunk]);
    if (received.length >= length) finish(received.length === length ? received : undefined);
  };
  const onEnd = () => finish(undefined);
  const cancel = timers.after(TRANSPORT_LIMITS.proofMs, onEnd);
  socket.on("data", onData).on("close", onEnd).on("end", onEnd).on("error", onEnd);
}
