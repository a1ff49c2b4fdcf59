/** How commands change the dead letters of a job. */
import { JOB_LIMITS, MIB } from "../../../base/mod.ts";
import { type ApplyContext, type CommandRefusal, refuse } from "../command.ts";
import type { AddJobLetters, ChangeJobLetters } from "./commands.ts";
import { countLetterBytes, type Job, type JobLetter } from "./job.ts";
import { findRunning } from "./find_running.ts";

export function addLetters(job: Job, command: AddJobLetters): Job | CommandRefusal {
  const run = findRunning(job.current, command);
  if ("ok" in run) return run;
  const { letterCount, lines } = command;
  if (letterCount < run.attempt.letterCount) return job;
  const added = lines.map((line, index): JobLetter => ({
    number: job.lastLetterNumber + 1 + index,
    line,
    period: run.period,
    replayRevision: undefined,
  }));
  const letters = [...job.letters, ...added];
  const { deadLetters, deadLetterBytes } = JOB_LIMITS;
  if (letters.length > deadLetters || countLetterBytes(letters) > deadLetterBytes) {
    return refuse(
      "failed_precondition",
      `the dead letters of the job exceed the limit of ${deadLetters} or ${
        deadLetterBytes / MIB
      } MiB; ` +
        "correct their cause, and replay or discard them",
    );
  }
  const attempt = { ...run.attempt, letterCount: letterCount + lines.length };
  const lastLetterNumber = job.lastLetterNumber + lines.length;
  return { ...job, letters, lastLetterNumber, current: { ...run, attempt } };
}

export function changeLetters(
  job: Job,
  { discarded, replayed }: ChangeJobLetters,
  { revision }: ApplyContext,
): Job {
  const requests = new Map(replayed.map((it) => [it.number, it]));
  const letters = withoutLetters(job.letters, discarded).map((letter) => {
    const request = requests.get(letter.number);
    // A replay that is under way removes the letter afterwards.
    if (request === undefined || letter.replayRevision !== undefined) return letter;
    return { ...letter, line: request.line ?? letter.line, replayRevision: revision };
  });
  const isSame = job.letters.every((letter, index) => letter === letters[index]);
  return isSame ? job : { ...job, letters };
}

export function withoutLetters(
  letters: readonly JobLetter[],
  numbers: readonly number[],
): readonly JobLetter[] {
  const removed = new Set(numbers);
  return letters.filter(({ number }) => !removed.has(number));
}
