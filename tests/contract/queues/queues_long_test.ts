import { testSink, testSource } from "../steps/contract.ts";
import { startBrokers } from "./brokers.ts";
import { CASES } from "./cases.ts";
import {
  checkFailedJob,
  checkOutputAtEnd,
  checkSingleActiveJob,
  checkSteadyProducer,
} from "./in_jobs.ts";
import { checkOutageStopAndKill } from "./on_nodes.ts";
import { listSources, openRabbitSink } from "./steps.ts";
import { checkWaitingSources } from "./waiting.ts";

Deno.test("the contract of work queues", async (t) => {
  await using stack = new AsyncDisposableStack();
  const brokers = await startBrokers(stack);
  const register = (name: string, body: () => Promise<void>) => t.step(name, body);
  await testSink("rabbitmq", () => openRabbitSink(brokers), register);
  for (const [name, open] of listSources(brokers)) {
    await testSource(name, open, register, { resume: "the broker has the progress" });
  }
  for (const [name, check] of Object.entries(CASES)) await t.step(name, () => check(brokers));
  await t.step("a source that waits keeps its place", () => checkWaitingSources(brokers));
  await t.step(
    "a node loses nothing in an outage, a stop or a kill",
    () => checkOutageStopAndKill(brokers),
  );
  await t.step("a job acknowledges only what is finished", () => checkFailedJob(brokers, []));
  await t.step("a job acknowledges after its last write", () => checkOutputAtEnd(brokers));
  await t.step("a job stays the single active consumer", () => checkSingleActiveJob(brokers));
  await t.step("a job ends while a producer keeps sending", () => checkSteadyProducer(brokers));
});
