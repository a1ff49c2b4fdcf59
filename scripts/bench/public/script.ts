// A job on public records as a plain script with JSON.parse: `script.ts SET JOB INPUT OUTPUT`.

import { convertLines } from "../pipelines/convert_lines.ts";
import { JOB_KINDS } from "./record_set.ts";
import { RECORD_SETS } from "./record_sets.ts";

const [setName, jobName, input = "", output = ""] = Deno.args;
const set = RECORD_SETS.find(({ name }) => name === setName);
const kind = JOB_KINDS.find((name) => name === jobName);
if (set === undefined || kind === undefined) throw new Error(`${setName} ${jobName}: unknown job`);
convertLines({ input, output, step: set.jobs[kind].script, syncsEachWrite: false });
