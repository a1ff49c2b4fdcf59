// Original file: job.proto

export interface PutJobResponse {
  /**
   * False if the job has this config already.
   */
  "changed"?: boolean;
  "version"?: number;
  /**
   * For an update: paths on the nodes that apply the job from a directory of manifests, and so undo it.
   */
  "manifest_files"?: (string)[];
}

export interface PutJobResponse__Output {
  /**
   * False if the job has this config already.
   */
  "changed": boolean;
  "version": number;
  /**
   * For an update: paths on the nodes that apply the job from a directory of manifests, and so undo it.
   */
  "manifest_files": (string)[];
}
