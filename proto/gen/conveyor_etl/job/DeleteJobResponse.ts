// Original file: job.proto

export interface DeleteJobResponse {
}

export interface DeleteJobResponse__Output {
}
