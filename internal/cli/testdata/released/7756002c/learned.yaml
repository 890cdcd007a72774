# Learned from 68 pods. Comments give the observed values, each followed by its
# 95% confidence interval. Pods record times in whole seconds, so each run time
# can be off by up to a second.
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:

# Job nightly-*, container main: 68 pods
# 68 runs ended, 4 failed: 5.9% (2.3% to 14.2%)
#   attempt 1: 4 of 64 failed: 6.2% (2.5% to 15.0%)
#   attempt 2: 0 of 4 failed: 0.0% (0.0% to 49.0%)
- job: nightly-*
  container: main
  missingRuns: 1
  sampledJobs: 65
  run:
    observedRuns: 68
    # 64 of 68 runs: 94.1% (85.8% to 97.7%)
    chance: 64/68
    then:
      do: succeed
      # median 10m0s (9m42s to 10m18s), 90% within 10m48s (10m42s to 11m0s)
      after: 9m0s..9m7.8s..9m21.6s..9m35.4s..9m48s..10m0s..10m12s..10m24s..10m36s..10m48s..11m0s
    else:
      do: fail
      # The sample is small: 4 run times.
      after: 30s
# Note: the sample lacks runs of 1 failed Job: nightly-29545920 (DeadlineExceeded). Pods were deleted or stopped, as by a deadline, a backoff limit or an eviction, so real runs may take longer or fail more often than this Workload says. Do not use it to lower the deadline or the backoff limit.
