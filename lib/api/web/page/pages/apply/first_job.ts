export const FIRST_JOB = `apiVersion: conveyor.etl/v1
kind: Job
metadata:
  name: nightly
spec:
  schedule: { cron: "0 2 * * *", timeZone: UTC }
  source:
    generate: { count: 10 }
  sink:
    stdout: {}
`;
