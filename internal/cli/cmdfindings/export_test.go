package cmdfindings

// The external tests use these private names.

type SarifRun = sarifRun
