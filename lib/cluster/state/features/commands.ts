/** Allows what older versions cannot read. Proposed by the leader once all members support it. */
export type RaiseFeatureVersion = {
  readonly type: "raise_feature_version";
  readonly version: number;
};
