// pyarrow, fastavro, Python's protobuf, sqlite3, csv and json write and read the rows. Rows pass as lists of text.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { join } from "@std/path";
import { TYPE_ROWS } from "../../../scripts/docs/type_table.ts";
import { PYTHON_WITH_GRPC } from "../../conformance/languages.ts";
import { python } from "../../support/s3/tools.ts";
import { type Cell, NAMES } from "./values.ts";

const COMMON = String.raw`
import calendar, datetime as dt, decimal, json, uuid
decimal.getcontext().prec = 200
given = json.load(open('given.json'))
types, names = given['types'], given['names']
EPOCH = dt.datetime(1970, 1, 1)

def nanos_of(text):
  whole, _, fraction = text.partition('.')
  seconds = (dt.datetime.fromisoformat(whole) - EPOCH) // dt.timedelta(seconds=1)
  return seconds * 10**9 + int(fraction.ljust(9, '0'))

def from_nanos(count):
  return f'{(EPOCH + dt.timedelta(seconds=count // 10**9)).isoformat()}.{count % 10**9:09}'

def parse(text, type):
  kind = type['kind']
  if text is None or kind in ('string', 'json'): return text
  if kind == 'timestamp': return nanos_of(text) // 10**(9 - type['precision'])
  return {'boolean': json.loads, 'integer': int, 'decimal': decimal.Decimal, 'float': float, 'list': json.loads,
    'bytes': lambda it: bytes.fromhex(it[2:]), 'uuid': uuid.UUID, 'date': dt.date.fromisoformat,
    'time': dt.time.fromisoformat}[kind](text)

def show(value):
  if value is None: return None
  if isinstance(value, bytes): return '\\x' + value.hex()
  if isinstance(value, (list, dict)): return json.dumps(value, default=int)
  return value.isoformat() if hasattr(value, 'isoformat') else str(value)

def finish(rows):
  print(json.dumps([[show(it) for it in row] for row in rows]))
`;

const WRITE_FILES = String.raw`
import fastavro, pyarrow as pa, pyarrow.parquet as pq
def arrow(type):
  kind = type['kind']
  if kind == 'integer': return getattr(pa, ('int' if type['isSigned'] else 'uint') + str(type['bits']))()
  if kind == 'decimal': return pa.decimal128(type['precision'], type['scale'])
  if kind == 'float': return pa.float32() if type['bits'] == 32 else pa.float64()
  if kind == 'timestamp': return pa.timestamp('ns' if type['precision'] > 6 else 'us', 'UTC' if type['hasZone'] else None)
  return {'boolean': pa.bool_(), 'string': pa.string(), 'bytes': pa.binary(), 'uuid': pa.uuid(), 'date': pa.date32(),
    'time': pa.time64('us'), 'json': pa.json_(), 'list': pa.list_(pa.int32())}[kind]
rows = [[parse(*it) for it in zip(row, types)] for row in given['rows']]
columns = {name: pa.array([row[i].bytes if isinstance(row[i], uuid.UUID) else row[i] for row in rows], arrow(types[i]))
  for i, name in enumerate(names)}
pq.write_table(pa.table({'id': range(len(rows)), **columns}), 'in.parquet')
fields = [{'name': name, 'type': ['null', type]} for name, type in zip(names, given['avro'])]
schema = {'type': 'record', 'name': 'Row', 'fields': [{'name': 'id', 'type': 'long'}, *fields]}
as_avro = lambda value, type: decimal.Decimal(value) if value is not None and type.get('isSigned') is False else value
with open('in.avro', 'wb') as file:
  fastavro.writer(file, schema, [{'id': id, **dict(zip(names, map(as_avro, row, types)))} for id, row in enumerate(rows)])
finish([])
`;

const READERS = {
  parquet: String.raw`
import pyarrow as pa, pyarrow.parquet as pq
table = pq.read_table(given['path']).sort_by('id')
def values(column):
  has_nanos = getattr(column.type, 'unit', '') == 'ns'
  return (column.cast(pa.string()) if has_nanos else column).to_pylist()
finish(zip(*[values(table[name]) for name in names]))
`,
  sqlite: String.raw`
import sqlite3
finish(sqlite3.connect(given['path']).execute(f'select {",".join(names)} from t order by id'))
`,
  csv: String.raw`
import csv
finish([row[name] or None for name in names] for row in csv.DictReader(open(given['path'], newline='')))
`,
  jsonl: String.raw`
rows = [json.loads(line, parse_float=decimal.Decimal) for line in open(given['path'], newline='\n')]
finish([row[name] for name in names] for row in rows)
`,
  avro: String.raw`
import fastavro, io
def value_of(value, type):
  if isinstance(value, dict):
    return decimal.Decimal(int.from_bytes(value['value'], 'big', signed=True)).scaleb(-value['scale'])
  if type['kind'] not in ('time', 'timestamp') or not isinstance(value, int): return value
  return from_nanos(value)[11 if type['kind'] == 'time' else 0:]
def read(message):
  schema = json.loads(given['schemas'][int(message[2:10], 16) - 1])
  row = fastavro.schemaless_reader(io.BytesIO(bytes.fromhex(message[10:])), schema)
  return [value_of(row[name], type) for name, type in zip(names, types)]
finish(map(read, given['messages']))
`,
} as const;

/** The built-in files of a registry, as far as the rows use them. */
const PROTO_FILES = {
  "google/type/date.proto":
    "package google.type; message Date { int32 year = 1; int32 month = 2; int32 day = 3; }",
  "google/type/timeofday.proto":
    "package google.type; message TimeOfDay { int32 hours = 1; int32 minutes = 2; int32 seconds = 3; int32 nanos = 4; }",
  "confluent/type/decimal.proto":
    "package confluent.type; message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }",
};

const PROTOBUF = String.raw`
import os, grpc_tools, grpc_tools.protoc
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory
for name, text in given['files'].items():
  os.makedirs(os.path.dirname(name) or '.', exist_ok=True)
  open(name, 'w').write(text)
assert grpc_tools.protoc.main(['', '-I.', f'-I{grpc_tools.__path__[0]}/_proto', '--include_imports', '-orow.set', 'row.proto']) == 0
pool = descriptor_pool.Default()
from google.protobuf import struct_pb2, timestamp_pb2
for file in descriptor_pb2.FileDescriptorSet.FromString(open('row.set', 'rb').read()).file:
  if not file.name.startswith('google/protobuf'): pool.Add(file)
Row = message_factory.GetMessageClass(pool.FindMessageTypeByName('Row'))

def put(row, name, text, type, proto):
  value, field = parse(text, type), getattr(row, name)
  if proto == 'string': setattr(row, name, text.replace(' ', 'T') if type['kind'] == 'timestamp' else text)
  elif proto.startswith('repeated'): field.extend(value)
  elif '.' not in proto: setattr(row, name, value)
  elif proto.endswith('Value'): json_format.Parse(text, field)
  elif proto.endswith('Timestamp'): field.seconds, field.nanos = divmod(nanos_of(text), 10**9)
  elif proto.endswith('Date'): field.year, field.month, field.day = value.year, value.month, value.day
  elif proto.endswith('Day'):
    field.hours, field.minutes, field.seconds, field.nanos = value.hour, value.minute, value.second, 1000 * value.microsecond
  else: field.value, field.scale = int(value.scaleb(type['scale'])).to_bytes(17, 'big', signed=True), type['scale']

def get(row, name, proto):
  field = getattr(row, name)
  if proto.startswith('repeated'): return list(field)
  if not row.HasField(name): return None
  if '.' not in proto: return field
  if proto.endswith('Value'): return json_format.MessageToJson(field)
  if proto.endswith('Timestamp'): return from_nanos(field.seconds * 10**9 + field.nanos)
  if proto.endswith('Date'): return dt.date(field.year, field.month, field.day)
  if proto.endswith('Day'): return f'{field.hours:02}:{field.minutes:02}:{field.seconds:02}.{field.nanos:09}'
  return decimal.Decimal(int.from_bytes(field.value, 'big', signed=True)).scaleb(-field.scale)

def encode(id, texts):
  row = Row(id=id)
  for cell in zip(names, texts, types, given['protobuf']):
    if cell[1] is not None: put(row, *cell)
  return [row.SerializeToString()]

if 'rows' in given: finish(encode(*it) for it in enumerate(given['rows']))
else:
  rows = [Row.FromString(bytes.fromhex(it[12:])) for it in given['messages']]
  finish([get(row, *it) for it in zip(names, given['protobuf'])] for row in rows)
`;

/** `types`: of Protobuf, for each column. */
export function protobufSchema(types: readonly string[]): string {
  const imports = [
    ...Object.keys(PROTO_FILES),
    "google/protobuf/timestamp.proto",
    "google/protobuf/struct.proto",
  ];
  const fields = types.map((type, i) =>
    `${/[ .]/.test(type) ? "" : "optional "}${type} ${NAMES[i]} = ${i + 2};`
  );
  return `syntax = "proto3"; ${imports.map((it) => `import "${it}";`).join(" ")}
    message Row { int64 id = 1; ${fields.join(" ")} }`;
}

/** Writes `in.parquet` and `in.avro`. */
export async function writeFiles(folder: string, rows: readonly Cell[][]): Promise<void> {
  await run(folder, WRITE_FILES, { rows, avro: TYPE_ROWS.map(({ avro }) => avro) });
}

export function readRows(
  folder: string,
  format: keyof typeof READERS,
  given: object,
): Promise<Cell[][]> {
  return run(folder, READERS[format], given);
}

/** Without the header of the registry. */
export async function encodeProtobuf(folder: string, rows: readonly Cell[][]): Promise<Buffer[]> {
  const encoded = await runProtobuf(folder, TYPE_ROWS.map(({ protobuf }) => protobuf), { rows });
  return encoded.map(([hex]) => Buffer.from(hex?.slice(2) ?? "", "hex"));
}

export async function runProtobuf(
  folder: string,
  protobuf: readonly string[],
  given: object,
): Promise<Cell[][]> {
  const files = Object.entries(PROTO_FILES).map((
    [name, text],
  ) => [name, `syntax = "proto3"; ${text}`]);
  files.push(["row.proto", protobufSchema(protobuf)]);
  await writeGiven(folder, { ...given, protobuf, files: Object.fromEntries(files) });
  const options = { args: ["-c", COMMON + PROTOBUF], cwd: folder };
  const { success, stdout, stderr } = await new Deno.Command(PYTHON_WITH_GRPC, options).output();
  assert.ok(success, new TextDecoder().decode(stderr));
  return JSON.parse(new TextDecoder().decode(stdout));
}

/** The cells of the first sheet, as openpyxl reads them. */
export async function readWorkbook(folder: string, path: string): Promise<Cell[][]> {
  await writeGiven(folder, { path });
  const script = String.raw`
import openpyxl
header, *rows = openpyxl.load_workbook(given['path']).active.values
finish([dict(zip(header, row)).get(name) for name in names] for row in rows)
`;
  const options = { args: ["-c", COMMON + script], cwd: folder };
  const { success, stdout, stderr } = await new Deno.Command("/usr/bin/python3", options).output();
  assert.ok(success, new TextDecoder().decode(stderr));
  return JSON.parse(new TextDecoder().decode(stdout));
}

async function run(folder: string, script: string, given: object): Promise<Cell[][]> {
  await writeGiven(folder, given);
  return JSON.parse(await python(folder, COMMON + script));
}

function writeGiven(folder: string, given: object): Promise<void> {
  const all = { ...given, names: NAMES, types: TYPE_ROWS.map(({ type }) => type) };
  return Deno.writeTextFile(join(folder, "given.json"), JSON.stringify(all));
}
