/** What a plan reports: objects that the target does not get, and differences in behavior. */
import { matchesPattern } from "../../names.ts";

/** The lack of any of these can break an application. The worst come first. */
const MISSING_TOPICS = [
  "row level security",
  "policies",
  "tables",
  "routines",
  "triggers",
  "views",
  "large objects",
  "extensions",
  "types",
  "privileges",
  "settings",
  "sequences",
  "expressions",
  "defaults",
  "constraints",
  "unique indexes",
  "search indexes",
  "partitions",
  "other objects",
  "hidden objects",
] as const;

const HARMLESS_TOPICS = [
  "indexes",
  "statistics",
  "unenforced constraints",
  "needless checks",
  "comments",
] as const;

/** The worst come first. */
const DIFFERENCE_TOPICS = [
  "definitions",
  "kept tables",
  "surplus privileges",
  "time zones",
  "booleans",
  "names in mixed case",
  "surplus columns",
  "invisible columns",
  "column types",
  "actions of foreign keys",
  "JSON columns",
  "collations",
  "counters",
  "uncertain defaults",
  "long indexes",
  "materialized views",
  "contents of large objects",
  "surplus tables",
  "surplus constraints",
  "downtime",
] as const;

export type LeftOutTopic = typeof MISSING_TOPICS[number] | typeof HARMLESS_TOPICS[number];
export type DifferenceTopic = typeof DIFFERENCE_TOPICS[number];

type Finding<Topic> = {
  readonly topic: Topic;
  /** Such as `function public.f(integer)`. */
  readonly name: string;
  readonly reason: string;
};

/** The reason can be empty. */
export type LeftOut = Finding<LeftOutTopic>;
export type Missing = LeftOut & { readonly isAccepted: boolean };
/** The name is the subject of a sentence, and the reason is its rest. */
export type Difference = Finding<DifferenceTopic>;

const TOPICS: readonly string[] = [...MISSING_TOPICS, ...HARMLESS_TOPICS, ...DIFFERENCE_TOPICS];

export function sortByWeight<It extends LeftOut | Difference>(findings: readonly It[]): It[] {
  return findings.toSorted((a, b) => TOPICS.indexOf(a.topic) - TOPICS.indexOf(b.topic));
}

/** `accepted`: names, in which `*` matches any characters. */
export function findMissing(leftOut: readonly LeftOut[], accepted: readonly string[]): Missing[] {
  return leftOut.filter(({ topic }) => MISSING_TOPICS.some((it) => it === topic))
    .map((it) => ({
      ...it,
      isAccepted: accepted.some((pattern) => matchesPattern(pattern, it.name)),
    }));
}
