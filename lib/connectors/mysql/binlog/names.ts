/** Requests reach the running source as rows of this table in the log. */
export const REQUESTS_TABLE = "conveyor_requests";

export type Names = {
  /** In its requests. */
  readonly source: string;
  /** With what the source reads all rows again. */
  readonly restart: string;
};

export function namesOf(sourceId: string, isJob: boolean): Names {
  return isJob
    ? { source: `once/${sourceId}`, restart: '"once --from-start"' }
    : { source: sourceId, restart: `"offsets delete ${sourceId}"` };
}

/** The remedy when changes are gone. */
export function startAgain({ restart }: Names): string {
  return `empty the tables of the sink, and read all rows again with ${restart}`;
}
