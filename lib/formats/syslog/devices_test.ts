import assert from "node:assert/strict";
import * as fc from "fast-check";
import { parseSyslog } from "./syslog.ts";

const NOW_MS = Date.parse("2027-01-03T00:00:00Z");

/** Each header has its time of day, host, app, process and Cisco's other parts. The zone is one hour ahead of UTC. */
const HEADERS: Readonly<Record<string, string>> = {
  "Jan  2 09:00:00.123 h su: ": "08:00:00.123Z h su -",
  " Jan  2 09:00:00 h su: ": "08:00:00Z h su -",
  "1 2027-01-02T09:00:00+0100 h a - - - ": "09:00:00+01:00 h a -",
  "1 2027-01-02T09:00:00.5 h a - - - ": "08:00:00.5Z h a -",
  "2027-01-02T09:00:00.123456+01:00 h (sd-pam)[7]: ": "09:00:00.123456+01:00 h (sd-pam) 7",
  // Cisco ASA
  "Jan 02 2027 09:00:00 asa1 : %ASA-6-302013: ": "08:00:00Z asa1 %ASA-6-302013 -",
  "Jan 02 2027 09:00:00: %ASA-6-302013: ": "08:00:00Z - %ASA-6-302013 -",
  "2027-01-02T09:00:00Z asa1 : %FTD-6-1: ": "09:00:00Z asa1 %FTD-6-1 -",
  ":Jan 02 09:00:00 EST: %ASA-session-6-1: ": "14:00:00Z - %ASA-session-6-1 - EST",
  // Cisco IOS and IOS XR
  "77: sw1: Jan  2 2027 09:00:00.306 UTC: %LINK-3-UPDOWN: ":
    "09:00:00.306Z sw1 %LINK-3-UPDOWN - 77 UTC",
  "77: 000012: *Jan  2 09:00:00: %SYS-5-A: ": "08:00:00Z - %SYS-5-A - 77 000012 *",
  "77: 10.0.0.1: .Jan  2 09:00:00 Paris: %SYS-5-A: ": "08:00:00Z 10.0.0.1 %SYS-5-A - 77 . Paris",
  "77: Jan  2 09:00:00 CST: %SYS-5-A: ": "08:00:00Z - %SYS-5-A - 77 CST",
  "77: r1 RP/0/RP0/CPU0:Jan  2 09:00:00.1 : bgp[9]: ": "08:00:00.1Z r1 bgp 9 77 RP/0/RP0/CPU0",
  // Cisco NX-OS
  ": 2027 Jan  2 09:00:00 GMT: %ETHPORT-5-A: ": "09:00:00Z - %ETHPORT-5-A - GMT",
  "2027 Jan  2 09:00:00 n9k %ETHPORT-5-A: ": "08:00:00Z n9k %ETHPORT-5-A -",
  " Jan  2 09:00:00 EST: %CIMC-6-A: ": "14:00:00Z - %CIMC-6-A - EST",
  // AIX, and the form of `date`
  "Jan  2 09:00:00 Message forwarded from aix1: sshd[12]: ": "08:00:00Z aix1 sshd 12",
  "Jan  2 09:00:00 EST 2027 web sshd[1]: ": "14:00:00Z web sshd 1",
  // Junos
  "Jan  2 09:00:00.250 2027  srx mgd[41]: ": "08:00:00.250Z srx mgd 41",
  // UniFi
  "Jan  2 09:00:00 ap 0a1b2c,U6-Lite-6.5.1+14: ": "08:00:00Z ap 0a1b2c,U6-Lite-6.5.1+14 -",
  // pfSense, HAProxy and BusyBox send no host.
  "Jan  2 09:00:00 filterlog[8]: ": "08:00:00Z - filterlog 8",
  "Jan  2 09:00:00 CRON: ": "08:00:00Z - CRON -",
  "Jan  2 09:00:00 web nginx: ": "08:00:00Z web nginx -",
};

/** Applications, Palo Alto, MikroTik, CEF and Python send these without a tag. */
const BODIES: readonly string[] = [
  '{"user": "a"}',
  "{'user': 'a'}",
  '["a: b"]',
  'msg="error: a"',
  "1,2027/01/02 09:00:00,0011,TRAFFIC,end",
  "firewall,info input: in:ether1",
  "CEF:0|Acme|Gate|1|7|Denied: scan|5|src=10.0.0.1",
  "CEF: 0|Acme|Gate|1|7|Denied|5|",
  "2027-01-02 09:00:00,123 ERROR shop: failed\nTraceback (most recent call last):",
];

function split(text: string): readonly [header: string, message: string] {
  const { time, host, app, process_id, structured_data, message } = parseSyslog(
    text,
    "Europe/Paris",
    NOW_MS,
  );
  const parts = [
    time?.replace("2027-01-02T", ""),
    host,
    app,
    process_id,
    ...Object.values(structured_data?.cisco ?? {}),
  ];
  return [parts.map((part) => part ?? "-").join(" "), message];
}

Deno.test("the header of each device is read, and any text after it is the message", async () => {
  const body = fc.oneof(
    fc.string(),
    fc.string({ unit: "grapheme" }),
    fc.constantFrom("%a: b", ...BODIES),
  );
  await fc.assert(fc.property(fc.constantFrom("", "<189>"), body, (priority, body) => {
    for (const [header, expected] of Object.entries(HEADERS)) {
      assert.deepEqual(split(priority + header + body), [expected, body]);
    }
  }));
});

Deno.test("a message without a tag or header stays whole", () => {
  for (const body of BODIES) {
    assert.deepEqual(split(`<14>Jan  2 09:00:00 gate ${body}`), ["08:00:00Z gate - -", body]);
  }
  for (const body of [...BODIES, "Error: Jan  2 09:00:00: late", "7: 1w2d: %SYS-5-A: up"]) {
    assert.deepEqual(split(`<14>${body}`), ["- - - -", body]);
  }
});

Deno.test("text in place of the header of RFC 5424 stays whole", () => {
  const start = "<14>1 2027-01-02T09:00:00Z gate ";
  const others = ["LEEF:1.0|A|B c|d - - e", "User ann has logged in", "down"];
  for (const body of [...BODIES, ...others]) {
    assert.deepEqual(split(start + body), ["09:00:00Z gate - -", body]);
  }
  // Heroku sends no structured data.
  for (const body of ["[INFO] started", "[a1b2-c3] [ann] GET", "at=info"]) {
    assert.deepEqual(split(`${start}app web.1 - ${body}`), ["09:00:00Z gate app web.1", body]);
  }
  assert.deepEqual(split(`${start}app 7 ID47 a`), ["09:00:00Z gate app 7", "a"]);
  assert.deepEqual(split(`${start}app 7 - [a@1] b`), ["09:00:00Z gate app 7", "b"]);
  assert.deepEqual(split("1 - the first of many items"), [
    "- - - -",
    "1 - the first of many items",
  ]);
});

Deno.test("a word of the message becomes neither host nor tag", () => {
  for (const body of ["last message repeated 3 times", "user.info cms1 authp: x"]) {
    assert.deepEqual(split(`<14>Jan  2 09:00:00 ${body}`), ["08:00:00Z - - -", body]);
  }
  const relayed = "12: Jan  2 08:59:59.123: %SYS-5-CONFIG_I: x";
  assert.deepEqual(split(`Jan  2 09:00:00 sw1 ${relayed}`), ["08:00:00Z sw1 - -", relayed]);
});

Deno.test("Meraki's time is in seconds since 1970", () => {
  assert.deepEqual(
    split("<134>1 1798880400.123456789 MX84 flows src=10.0.0.1"),
    ["09:00:00.123456789Z MX84 - -", "flows src=10.0.0.1"],
  );
});

Deno.test("FortiGate's pairs give time and host, and BusyBox's words the priority", () => {
  const pairs = 'date=2027-01-02 time=09:00:00 devname="fw 1" tz="-0500" action="deny"';
  assert.deepEqual(split(`<189>${pairs}`), ["09:00:00-05:00 fw 1 - -", pairs]);
  for (
    const other of [
      'logver=604 timestamp=1 devname="fw" vd="root" date=2027-01-02 time=09:00:00 tz="-0500"',
      'date=2027-01-02,time=09:00:00,devname=fw,devid="x",tz="-0500"',
    ]
  ) assert.deepEqual(split(`<189>${other}`), ["09:00:00-05:00 fw - -", other]);
  const { facility, severity, app } = parseSyslog(
    "Jan  2 09:00:00 box daemon.warn ntpd[3]: a",
    undefined,
    NOW_MS,
  );
  assert.deepEqual([facility, severity, app], ["daemon", "warning", "ntpd"]);
});

Deno.test("a damaged header loses no text: all but its time and separators is in a field", async () => {
  // No time or separator has one of these marks.
  const marksIn = (text: string): string[] => [...text.match(/[qQé{"=|%*/\n]|77777/g) ?? []].sort();
  const piece = fc.constantFrom(...'qQé{"=|%*/\n :[]', "q: ", " q ", "q[q]: ", " 77777: ", "");
  const edits = fc.array(fc.tuple(fc.nat(60), fc.nat(2), piece), { maxLength: 3 });
  const header = fc.constantFrom(...Object.keys(HEADERS));
  const property = fc.property(header, fc.constantFrom(...BODIES), edits, (header, body, edits) => {
    const text = edits.reduce(
      (text, [at, count, piece]) => text.slice(0, at) + piece + text.slice(at + count),
      header + body,
    );
    const { structured_data, ...fields } = parseSyslog(`<14>${text}`, undefined, NOW_MS);
    const elements = Object.entries(structured_data ?? {}).map((
      [id, it],
    ) => [id, Object.values(it)]);
    assert.ok(text.endsWith(fields.message));
    assert.deepEqual(marksIn([Object.values(fields), elements].join()), marksIn(text));
  });
  await fc.assert(property, { numRuns: 3_000 });
});
