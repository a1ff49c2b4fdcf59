// A source also gets the position of another kind of source, after an edit.

import { POSITION_FORMAT } from "../../lib/connectors/mysql/binlog/position.ts";
import * as file from "../../lib/connectors/file/file_position.ts";
import { decodeLog } from "../../lib/connectors/file/follow/log_position.ts";
import { PollPositions } from "../../lib/connectors/http/poll/poll_position.ts";
import * as kafka from "../../lib/connectors/kafka/position.ts";
import * as cursor from "../../lib/databases/tables/cursor.ts";
import * as changes from "../../lib/connectors/postgres/replication/position.ts";
import * as s3 from "../../lib/connectors/s3/position.ts";
import { PermanentError } from "../../lib/steps/step.ts";
import { fuzz } from "./fuzz.ts";

const url = new URL("https://example.com/items?limit=5");
const polls = new PollPositions(url, {});
const ofFile = '{"v":2,"base":"1000","mark":[3,77],"file":[1,20,5,5],"more":true}';

const SAMPLES = {
  file: [
    ofFile,
    '{"v":3,"log":{"id":"a","since":5,"series":[0,"1000",0],"files":[{"i":[1,20,5,5],"m":[9,3,77]}]}}',
    file.withPending(undefined, { sequence: 1_009n, position: new TextEncoder().encode(ofFile) }),
  ],
  kafka: [kafka.encodePosition({ topic: "t", topicId: "a", lostCount: 2 })],
  cursor: ['{"id":{"v":1,"name":"t","oid":1,"files":["1",null]},"id":"7"}'],
  changes: [changes.encodePosition({ origin: 1, run: "r", lsn: 9n, listed: 1, tables: [5, 900] })],
  binlog: [
    '{"mysql":1,"server":1,"run":"r","lsn":"9","gtids":"0-1-5","aliases":[[1,2,3]],"listed":1}\n5',
  ],
  poll: [`[1,"PJCEDQVL",["","",[["limit"],"page=2"]],1,"BZLO3qu/g22NHHRW"]\n${"\0".repeat(6)}`],
  s3: ['{"v":1,"scope":"s","times":[0,5],"counts":[],"lists":["AAAAAAAA","","",""]}'],
};

const PARSERS: Record<keyof typeof SAMPLES, (position: Uint8Array) => unknown> = {
  file: (position) => [
    file.decodeFilePosition({ sequence: 1_009n, position }),
    file.decodePending({ sequence: 0n, position }),
    decodeLog({ position }, undefined, 0),
    file.isUnfinished(position),
  ],
  kafka: kafka.decodePosition,
  cursor: (position) => cursor.decodePosition(position, ["id"], []),
  changes: changes.decodePosition,
  binlog: POSITION_FORMAT.decode,
  poll: (position) => polls.decode(position),
  s3: s3.decodePosition,
};

for (const [name, parse] of Object.entries(PARSERS)) {
  fuzz(`positions of ${name}`, {
    samples: SAMPLES[name as keyof typeof SAMPLES],
    errors: [PermanentError],
    parse,
  });
}

Deno.test("every source reads or refuses the positions of the others", () => {
  for (const sample of Object.values(SAMPLES).flat()) {
    for (const parse of Object.values(PARSERS)) {
      try {
        parse(typeof sample === "string" ? new TextEncoder().encode(sample) : sample);
      } catch (error) {
        if (!(error instanceof PermanentError)) throw error;
      }
    }
  }
});
