/**
 * Adds a notice of input that vanished before it was read. Changes nothing if its key is known, also
 * after it was dismissed.
 * Errors: `not_found`.
 */
export type AddNotice = {
  readonly type: "add_notice";
  readonly pipelineId: string;
  readonly stageId: string;
  readonly key: string;
  readonly message: string;
};

/** Removes the notices of a pipeline up to a number, so that one which was not seen yet stays. */
export type DismissNotices = {
  readonly type: "dismiss_notices";
  readonly pipelineId: string;
  readonly upTo: number;
  /** The `MoveRepeats.total` that was seen. From feature version 7 on. */
  readonly repeats?: number | undefined;
};

/**
 * Counts records that a move delivers a second time. Changes nothing if the pipeline with this
 * `createdRevision` is gone. From feature version 7 on.
 */
export type CountRepeats = {
  readonly type: "count_repeats";
  readonly pipelineId: string;
  readonly createdRevision: number;
  readonly count: number;
};

export type NoticeCommand = AddNotice | CountRepeats | DismissNotices;
