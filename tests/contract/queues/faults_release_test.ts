import { startBrokers } from "./brokers.ts";
import { checkAlarm, checkDelayedExchange, checkLateRepeat, checkSlowJob } from "./long_cases.ts";
import { checkFailedJob, checkJobOverRestart, checkKilledJob, checkTrials } from "./in_jobs.ts";
import { checkBrokerRestart, checkLostNode, checkMoves } from "./on_nodes.ts";

Deno.test("work queues survive the faults of nodes, jobs and brokers", async (t) => {
  await using stack = new AsyncDisposableStack();
  const brokers = await startBrokers(stack);
  await t.step("a move or disable repeats nothing, and keeps the order", () => checkMoves(brokers));
  await t.step("a lost node loses no acknowledged message", () => checkLostNode(brokers));
  await t.step(
    "a data directory keeps no message that the broker has too",
    () => checkFailedJob(brokers, ["--data-dir", "data"]),
  );
  await t.step("the next job gets the messages of a killed one", () => checkKilledJob(brokers));
  await t.step("test takes no message", () => checkTrials(brokers));
  await t.step("a late repeat is recognized", () => checkLateRepeat());
  await t.step("a delayed message is delivered", () => checkDelayedExchange(brokers));
  await t.step("a memory alarm of RabbitMQ repeats nothing", () => checkAlarm(brokers));
  await t.step(
    "a job knows its messages after a restart of their broker",
    () => checkJobOverRestart(brokers),
  );
  await t.step("a job that RabbitMQ gives up fails with the remedy", () => checkSlowJob(brokers));
  for (const signal of ["SIGTERM", "SIGKILL"] as const) {
    await t.step(`the brokers restart after ${signal}`, () => checkBrokerRestart(brokers, signal));
  }
});
