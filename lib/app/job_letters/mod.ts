/**
 * job_letters: serves the dead letters of scheduled jobs through the interfaces of all dead letters.
 *
 * In:  requests to list, search, replay and discard; the jobs of the replicated state.
 * Out: pages of dead letters; the command `change_job_letters`.
 * Never: delivers a record. The scheduler opens a run for a replay.
 */
export { AllDeadLetters } from "./all_dead_letters.ts";
