// Turns cells off, or counts in which form the sinks read their rows. The product has no switch for that.

import { COPY_BATCH_LIMITS } from "../../../lib/base/mod.ts";
import { FILE_SINK } from "../../../lib/connectors/file/sink.ts";
import { RecordList, type StepRecord } from "../../../lib/model/record/mod.ts";

const LIST: RecordList = RecordList.prototype;

/** Gives `copy` batches of 1,000 rows, so that a small table has several. */
export function shrinkBatches(): Disposable {
  const stack = new DisposableStack();
  const original = { ...COPY_BATCH_LIMITS };
  const { bulkRecords } = FILE_SINK;
  Object.assign(COPY_BATCH_LIMITS, { bulkFactor: 2 });
  Object.assign(FILE_SINK, { bulkRecords: 0 });
  stack.defer(() => void Object.assign(COPY_BATCH_LIMITS, original));
  stack.defer(() => void Object.assign(FILE_SINK, { bulkRecords }));
  return stack;
}

export function disableCells(): Disposable {
  return replaceMethod("readCells", () => 0);
}

/** Counts the rows that are read as cells. A row that is read twice counts twice. */
export function countCells(): Disposable & { readonly count: number } {
  const { readCells } = LIST;
  const counter = {
    count: 0,
    ...replaceMethod("readCells", function (this: RecordList, ...args) {
      const count = readCells.apply(this, args);
      counter.count += count;
      return count;
    }),
  };
  return counter;
}

/** Counts the rows that are read as records or as lines. It tells records apart by their text. */
export function countRecords(): Disposable & { readonly count: number } {
  const { at, lines } = LIST;
  const texts = new Set<string>();
  let lineCount = 0;
  const stack = new DisposableStack();
  stack.use(replaceMethod("at", function (this: RecordList, position): StepRecord {
    const record = at.call(this, position);
    texts.add(record.text);
    return record;
  }));
  stack.use(replaceMethod("lines", function (this: RecordList, ...args) {
    const result = lines.apply(this, args);
    if (result !== undefined) lineCount += this.length;
    return result;
  }));
  return {
    get count() {
      return texts.size + lineCount;
    },
    [Symbol.dispose]: () => stack.dispose(),
  };
}

function replaceMethod<Name extends "readCells" | "at" | "lines">(
  name: Name,
  method: RecordList[Name],
): Disposable {
  const original = LIST[name];
  LIST[name] = method;
  return { [Symbol.dispose]: () => void (LIST[name] = original) };
}
