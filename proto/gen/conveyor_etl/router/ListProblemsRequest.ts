// Original file: router.proto

export interface ListProblemsRequest {
}

export interface ListProblemsRequest__Output {
}
