# Learned from 66 pods. Comments give the observed values, each followed by its
# 95% confidence interval. Pods record times in whole seconds, so each run time
# can be off by up to a second.
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:

# Job nightly-*, container main: 66 pods
# 66 runs ended, 11 failed: 16.7% (9.6% to 27.4%)
#   attempt 1: 5 of 55 failed: 9.1% (3.9% to 19.6%)
#   attempt 2: 3 of 5 failed: 60.0% (23.1% to 88.2%)
#   attempt 3: 3 of 3 failed: 100.0% (43.9% to 100.0%)
#   attempt 4: 0 of 3 failed: 0.0% (0.0% to 56.1%)
- job: nightly-*
  container: main
  missingRuns: 1
  run:
    attempts:
    # 55 runs, 5 failed: 9.1% (3.9% to 19.6%)
    - attempts: "1"
      run:
        observedRuns: 55
        # 50 of 55 runs: 90.9% (80.4% to 96.1%)
        chance: 50/55
        then:
          do: succeed
          # median 10m0s (9m42s to 10m18s), 90% within 10m48.6s (10m36s to 11m0s)
          after: 9m0s..9m11.4s..9m22.8s..9m36s..9m48s..10m0s..10m12s..10m24s..10m36s..10m48.6s..11m0s
        else:
          do: fail
          # The sample is small: 5 run times.
          after: 30s
    # 11 runs, 6 failed: 54.5% (28.0% to 78.7%)
    # These attempts have few runs, so their failure rate is uncertain.
    - attempts: "2-"
      run:
        observedRuns: 11
        # 5 of 11 runs: 45.5% (21.3% to 72.0%)
        chance: 5/11
        then:
          do: succeed
          # The sample is small: 5 run times.
          after: 9m24s..9m54s..10m12s..10m42s..11m0s
        else:
          do: fail
          # The sample is small: 6 run times.
          after: 30s
# Note: the sample lacks runs of 1 failed Job: nightly-29453760 (BackoffLimitExceeded). A Job deletes its running pods when it reaches its deadline or backoff limit, so real runs may take longer or fail more often than this Workload says. Do not use it to lower either setting.
