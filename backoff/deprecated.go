package backoff

// DefaultCrashLoopInitial is the first delay of the zero [CrashLoop], 10 seconds.
//
// Deprecated: Leave CrashLoop.Initial zero to get the default.
const DefaultCrashLoopInitial = defaultCrashLoopInitial

// DefaultCrashLoopMax is the longest delay of the zero [CrashLoop], 5 minutes.
//
// Deprecated: Leave CrashLoop.Max zero to get the default.
const DefaultCrashLoopMax = defaultCrashLoopMax
