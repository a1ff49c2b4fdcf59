/**
 * Frees closed HTTP/2 sessions, which the runtime would keep.
 *
 * In:  a connected session of a server or a client.
 * Out: nothing.
 * Owns: one closed session, as a placeholder.
 * Never: changes a session before it is closed.
 */
export { detachAfterClose, findInternal } from "./closed_sessions.ts";
