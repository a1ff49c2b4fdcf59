const SHOWN_CHARS = 60;

/** Cuts the JSON of a value for a message. */
export function shortValue(json: string): string {
  return json.length > SHOWN_CHARS ? `${json.slice(0, SHOWN_CHARS).toWellFormed()}…` : json;
}
