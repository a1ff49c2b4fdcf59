/**
 * memory: keeps the process below its memory limit.
 *
 * In:  the files of its cgroups; its resident memory; what requests, reads and deliveries are about to need.
 * Out: admissions, turns and refusals; garbage collections near the limit; the order of starts after crashes.
 * Owns: the open limit files, the note of a run, and one function of the C library.
 * Never: needs a permission after `openProcessMemory`.
 */
export { CarefulStart, type StartGate } from "./careful_start.ts";
export { findGrowthLimits } from "./growth_limits.ts";
export {
  ENDLESS_MEMORY,
  MemoryBudget,
  type MemoryClaim,
  type MemoryGauge,
} from "./memory_budget.ts";
export { freeMemoryForSteps, MemoryGuard } from "./memory_guard.ts";
export {
  freeUnusedMemory,
  killCount,
  limitProcessMemory,
  memoryLimit,
  memoryUse,
  openProcessMemory,
  volunteerForKill,
} from "./process_memory.ts";
export { openRunNotes } from "./run_note.ts";
