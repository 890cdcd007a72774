package storycmd

// The external tests use these private names.

type JunitReport = junitReport
