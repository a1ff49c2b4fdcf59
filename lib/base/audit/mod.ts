/**
 * audit: the record of who changed something on this node, or tried to.
 *
 * In:  events of finished calls.
 * Out: JSON lines in `audit.log`, and the latest of them.
 * Owns: these files and their rotation.
 * Never: records payloads, tokens or other secrets, or fails the call that it records.
 */
export type { AuditEvent, AuditRecorder } from "./event.ts";
export { AuditLog } from "./audit_log.ts";
